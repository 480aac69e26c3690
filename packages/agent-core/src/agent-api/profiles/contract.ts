import { defineContract } from '@steppe/http';
import { AGENT, oneOf, TEXT } from '@steppe/http/schema';
import { PROFILE_FORMATS } from '@steppe/profiling';
import { BUILT_IN_PROFILES } from '@steppe/profiling/internal';
import { PROFILE_QUERY } from '../../routes/profile-query.js';
import { defineResource } from '../resource.js';
import { parseProfiledAgent, parseProfileRequest } from './profile-request.js';

/** The profiles of an agent. `heapsnapshot` is specific to Steppe. */
export const PROFILES_API = defineResource({
  name: 'agent-profiles',
  errors: {},
  routes: () => ({
    profile: defineContract({
      path: '/v1/agent/pprof/*',
      methods: 'any',
      revealsSecrets: true,
      summary: 'Runtime profiles: cmdline, profile, trace, and named ones such as heap.',
      describes: {
        path: { '*': oneOf('cmdline', 'profile', 'trace', ...BUILT_IN_PROFILES.toSorted()) },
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
      parameters: (query, path) => parseProfileRequest(query, path['*'] ?? ''),
      // Nomad: without a target, a client agent forwards the request to a server.
      answeredBy: {
        kind: 'agent',
        name: ({ target }) => target,
        unnamed: 'server',
        acceptsEmptyName: true,
      },
    }),
    heapSnapshot: defineContract({
      path: '/v1/agent/pprof/heapsnapshot',
      methods: ['GET'],
      confidential: true,
      revealsSecrets: true,
      summary: "A heap snapshot for Chrome's developer tools. It pauses the agent, and holds all its secrets.",
      describes: { query: AGENT, reply: { media: 'application/octet-stream' } },
      commonParameters: true,
      acl: { requires: ['Mgmt', 'AgentDebug'], askedWhereAnswered: ['AgentDebug'], tokenErrors: 'denied' },
      parameters: parseProfiledAgent,
      answeredBy: { kind: 'agent', name: (target) => target, unnamed: 'server' },
    }),
  }),
});
