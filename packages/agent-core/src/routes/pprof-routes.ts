import { apiError, defineRoute, type HttpRouteContribution, type Query } from '@steppe/http';
import { AGENT, oneOf, TEXT } from '@steppe/http/schema';
import { PROFILE_FORMATS, type ProfileFormat, type Profiler } from '@steppe/profiling';
import { parseProfileFormat, parseProfileInteger } from '@steppe/profiling/internal';
import { errorMessage, parseGoDuration } from '@steppe/values';
import { agentError } from './errors.js';
import { PROFILE_QUERY } from './profile-query.js';
import { profileReply } from './profile-reply.js';
import { targetQuery } from './target-query.js';

/** `GET /v1/agent/pprof/*`: runtime profiles of an agent. */
export class PprofRoutes implements HttpRouteContribution {
  readonly routes;

  constructor({ profiler }: { readonly profiler: Profiler }) {
    this.routes = [
      defineRoute({
        path: '/v1/agent/pprof/*',
        methods: 'any',
        revealsSecrets: true,
        summary: 'Runtime profiles: cmdline, profile, trace, and named ones such as heap.',
        describes: {
          path: { '*': oneOf('cmdline', 'profile', 'trace', ...profiler.names) },
          query: {
            ...PROFILE_QUERY,
            format: { ...oneOf(...PROFILE_FORMATS), description: 'File format. Default: `pprof`.' },
            since: {
              ...TEXT,
              description: 'Returns the recorded CPU profile of this period, such as `5m`, instead of a new one.',
            },
            duration: {
              ...TEXT,
              description: 'Makes `allocs` capture all allocations of this period, such as `10s`, including garbage.',
            },
            ...AGENT,
          },
          reply: [{ media: 'application/octet-stream' }, { media: 'text/plain' }, { media: 'text/html' }],
        },
        commonParameters: true,
        // Nomad: the `enable_debug` setting of the profiled agent applies, not that of the agent that receives the
        // request.
        acl: {
          requires: ['AgentWrite', 'AgentDebug'],
          askedWhereAnswered: ['AgentDebug'],
          tokenErrors: 'denied',
        },
        validateFirst: true,
        parameters: (query, path) => {
          const name = path['*'] ?? '';
          if (name === '') throw agentError('PPROF_ROOT');
          const target = targetQuery(query);
          if (target.nodeId !== '' && target.serverId !== '') throw apiError('TARGETS_CONFLICT');
          return {
            name,
            target,
            // Nomad: these three parameters never fail; an invalid integer counts as 0.
            seconds: parseProfileInteger(query.get('seconds')),
            debug: parseProfileInteger(query.get('debug')),
            gc: parseProfileInteger(query.get('gc')),
            format: formatOf(query, name),
            sinceMs: periodOf(query, 'since', name),
            // Not `seconds`, which Nomad's clients send with every lookup.
            durationMs: periodOf(query, 'duration', name),
          };
        },
        // Nomad: without a target, a client agent forwards the request to a server.
        answeredBy: {
          kind: 'agent',
          name: ({ target }) => target,
          unnamed: 'server',
          acceptsEmptyName: true,
        },
        handle: async ({ parameters: { name, seconds, debug, gc, format, sinceMs, durationMs = 0 }, signal }) => {
          switch (name) {
            case 'cmdline':
              return profileReply(profiler.cmdline());
            case 'profile':
              return profileReply(
                await (sinceMs === undefined
                  ? profiler.profile({ seconds, format, signal })
                  : profiler.past(sinceMs, format)),
              );
            case 'trace':
              return profileReply(await profiler.trace({ seconds, signal }));
            default: {
              const deltaSeconds = Math.ceil(durationMs / 1_000);
              return profileReply(await profiler.lookup(name, { debug, gc, format, deltaSeconds, signal }));
            }
          }
        },
      }),
    ];
  }
}

/** The profile format, a parameter specific to Steppe. */
function formatOf(query: Query, name: string): ProfileFormat {
  const text = query.get('format');
  if (text === '') return 'pprof';
  if (name === 'cmdline' || name === 'trace') throw agentError('PROFILE_PARAMETER', 'format', name);
  return parseProfileFormat(text);
}

/** Parameters specific to Steppe: the profile that takes each, and its error. */
const PERIODS = {
  since: ['profile', 'PROFILE_SINCE_INVALID'],
  duration: ['allocs', 'PROFILE_DURATION_INVALID'],
} as const;

/** In milliseconds. */
function periodOf(query: Query, parameter: keyof typeof PERIODS, name: string): number | undefined {
  const [profile, code] = PERIODS[parameter];
  const text = query.get(parameter);
  if (text === '') return undefined;
  if (name !== profile) throw agentError('PROFILE_PARAMETER', parameter, name);
  try {
    const ms = Number(parseGoDuration(text)) / 1e6;
    if (parameter === 'duration' && ms <= 0) throw new Error('it must be positive');
    return ms;
  } catch (error) {
    throw agentError(code, errorMessage(error));
  }
}
