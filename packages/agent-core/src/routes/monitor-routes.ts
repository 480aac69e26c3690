import { defineRoute, stream, type AclRule, type HttpRouteContribution } from '@steppe/http';
import { StreamSlots, type StreamSlotsOptions } from '@steppe/http/internal';
import { AGENT } from '@steppe/http/schema';
import { MonitorStream, type LogExporter, type LogHistory, type LogHub } from '@steppe/log-stream';
import type { Clock } from '@steppe/runtime';
import { FOLLOW_QUERY, parseFollow } from './monitor/follow-options.js';
import { followReply } from './monitor/follow-request.js';
import { EXPORT_QUERY, MONITOR_QUERY, parseExport, parseMonitor } from './monitor/log-options.js';
import { LOGGING_AGENT } from './monitor/logging-agent.js';
import { FRAMES_OR_TEXT } from './schemas/streams.js';

export interface MonitorRoutesDeps {
  readonly hub: LogHub;
  readonly exporter: LogExporter;
  /** `undefined` if the log ring is disabled. */
  readonly history: LogHistory | undefined;
  readonly clock: Clock;
}

// Differs from Nomad: an invalid credential is a 403, not an empty stream.
const READ_LOGS: AclRule = { requires: ['AgentRead'], tokenErrors: 'denied' };
/**
 * `GET /v1/agent/monitor` (live logs, and past ones if the log ring is enabled) and `/v1/agent/monitor/export` (past
 * logs).
 */
export class MonitorRoutes implements HttpRouteContribution {
  readonly routes;

  constructor(options: StreamSlotsOptions, { hub, exporter, history, clock }: MonitorRoutesDeps) {
    const slots = new StreamSlots('log', options);
    this.routes = [
      defineRoute({
        path: '/v1/agent/monitor',
        methods: 'any',
        summary: 'Stream the log of an agent.',
        describes: {
          query: { ...MONITOR_QUERY, ...FOLLOW_QUERY, ...AGENT },
          reply: [
            ...FRAMES_OR_TEXT,
            { media: 'text/event-stream', isStream: true },
            { media: 'application/x-ndjson', isStream: true },
          ],
        },
        commonParameters: true,
        acl: READ_LOGS,
        validateFirst: true,
        parameters: (query) => ({ ...parseMonitor(query), ...parseFollow(query) }),
        answeredBy: LOGGING_AGENT,
        handle: async (request) => {
          const { level, json, plain, location } = request.parameters;
          const follow = followReply(request, { hub, clock, history });
          await slots.take(request);
          if (follow !== undefined) return follow;
          const monitor = new MonitorStream({ level, json, plain, location }, { hub, clock });
          return stream(contentType(plain), (sink, options) => monitor.run(sink, options));
        },
      }),
      defineRoute({
        path: '/v1/agent/monitor/export',
        methods: 'any',
        summary: 'Export the past log of an agent from its log file or the system journal.',
        describes: { query: { ...EXPORT_QUERY, ...AGENT }, reply: FRAMES_OR_TEXT },
        commonParameters: true,
        acl: READ_LOGS,
        validateFirst: true,
        parameters: parseExport,
        answeredBy: LOGGING_AGENT,
        handle: async (request) => {
          const { source, request: wanted, plain } = request.parameters;
          await slots.take(request);
          const log = await exporter.open(source, wanted, { signal: request.signal });
          return stream(contentType(plain), (sink, options) => log.run(sink, { ...options, plain }));
        },
      }),
    ];
  }
}

const contentType = (plain: boolean): string => (plain ? 'text/plain' : 'application/json');
