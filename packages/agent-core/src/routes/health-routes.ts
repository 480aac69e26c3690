import { VERSION_HEADER } from '@steppe/domain/internal';
import { apiError, defineRoute, json, plainText, type HttpRouteContribution, type Reply } from '@steppe/http';
import { listOf, oneOf } from '@steppe/http/schema';
import { JsonSnapshot } from '@steppe/values';
import type { HealthResult } from '../health/health-check.js';
import type { HealthMonitor, HealthReport } from '../health/health-monitor.js';
import { BUILD } from '../identity/build.js';
import { agentError } from './errors.js';
import { NAMED_AGENT, NAMED_AGENT_QUERY } from './named-agent.js';
import { AGENT_HEALTH } from './schemas/agent.js';

type Role = 'client' | 'server';

/** For the commands on the agent's machine, which have no token. */
const WITH_VERSION = { [VERSION_HEADER]: BUILD.steppeVersion };

function roleOf(text: string): Role {
  if (text !== 'client' && text !== 'server') throw agentError('HEALTH_TYPE_UNKNOWN', text);
  return text;
}

/** `GET /v1/agent/health`: for probes and load balancers. Only a request that names an agent needs a token. */
export class HealthRoutes implements HttpRouteContribution {
  readonly routes;

  constructor(options: { readonly region: string }, { monitor }: { readonly monitor: HealthMonitor }) {
    const replies = new HealthReplies();
    this.routes = [
      defineRoute({
        path: '/v1/agent/health',
        methods: ['GET'],
        summary: 'Check the health of the enabled roles: 200 if all are healthy, else 500.',
        describes: {
          query: {
            type: { ...listOf(oneOf('client', 'server')), description: 'Role to check. Default: the enabled roles.' },
            ...NAMED_AGENT_QUERY,
          },
          reply: AGENT_HEALTH,
        },
        commonParameters: true,
        acl: undefined,
        answeredBy: NAMED_AGENT.answeredBy,
        // The handler reports it.
        ignoresRegion: true,
        parameters: (query) => {
          const { nodeId, serverId, region = '' } = NAMED_AGENT.parameters(query);
          return { nodeId, serverId, region, roles: query.has('type') ? query.all('type').map(roleOf) : undefined };
        },
        handle: ({ parameters, common }) => {
          // Nomad: the leader check runs in the requested region, so the server role is unhealthy if the region is
          // unknown.
          const elsewhere = common.region !== '' && common.region !== options.region;
          const respond = (report: HealthReport): Reply => {
            if (elsewhere && report.server === undefined) {
              throw apiError('TARGET_REFUSED', '/v1/agent/health needs node_id or server_id to reach another region');
            }
            return replies.of(elsewhere && report.server?.ok ? withoutRegion(report) : report);
          };
          const report = monitor.report({ roles: parameters.roles, stale: common.stale });
          return report instanceof Promise ? report.then(respond) : respond(report);
        },
      }),
    ];
  }
}

const withoutRegion = (report: HealthReport): HealthReport => ({
  ...report,
  server: { ok: false, message: 'No path to region' },
});

/** Creates replies. The latest is reused while the report stays the same. */
class HealthReplies {
  #last: { readonly report: Record<Role, HealthResult | undefined>; readonly reply: Reply } | undefined;

  of(report: HealthReport): Reply {
    const last = this.#last;
    if (last !== undefined && isSame(last.report.client, report.client) && isSame(last.report.server, report.server)) {
      return last.reply;
    }
    const reply = replyTo(report);
    // A check may change the object that it has returned.
    this.#last = {
      report: { client: report.client && { ...report.client }, server: report.server && { ...report.server } },
      reply,
    };
    return reply;
  }
}

const isSame = (a: HealthResult | undefined, b: HealthResult | undefined): boolean =>
  a?.ok === b?.ok && a?.message === b?.message && a?.code === b?.code;

function replyTo(report: HealthReport): Reply {
  const parts = (['client', 'server'] as const).flatMap((role) => {
    const health = report[role];
    return health === undefined ? [] : [{ role, health }];
  });
  if (parts.every(({ health }) => health.ok)) return json(new JsonSnapshot(report), WITH_VERSION);
  // Nomad: the reply to an unhealthy check is a 500 of type text, with a JSON body in fixed key order.
  const body = parts.map(
    ({ role, health: { ok, message, code } }) => `"${role}":${JSON.stringify({ ok, message, code })}`,
  );
  const reply = plainText(500, `{${body.join(',')}}`);
  return { ...reply, headers: { ...reply.headers, ...WITH_VERSION } };
}
