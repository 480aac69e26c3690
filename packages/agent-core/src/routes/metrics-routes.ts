import { defineRoute, type HttpRouteContribution, type Reply } from '@steppe/http';
import { JSON_HEADERS, whenReady } from '@steppe/http/internal';
import { oneOf } from '@steppe/http/schema';
import type { ClosedPorts } from '../closed-ports/closed-ports.js';
import type { MetricsCache } from '../metrics/metrics-cache.js';
import { PROMETHEUS_CONTENT_TYPE } from '../metrics/metrics-prometheus.js';
import { agentError } from './errors.js';
import { NAMED_AGENT, NAMED_AGENT_QUERY } from './named-agent.js';
import { METRICS } from './schemas/metrics.js';

const PROMETHEUS_HEADERS = { 'Content-Type': PROMETHEUS_CONTENT_TYPE };

/** `GET /v1/metrics`, as JSON or in the Prometheus text format (`format=prometheus`). */
export class MetricsRoutes implements HttpRouteContribution {
  readonly routes;

  constructor(
    options: { readonly prometheus: boolean; readonly requiresAcl: boolean },
    { cache, ports }: { readonly cache: Pick<MetricsCache, 'read'>; readonly ports: Pick<ClosedPorts, 'isOutsider'> },
  ) {
    const read = (prometheus: boolean, isPretty: boolean): Reply | Promise<Reply> => {
      if (prometheus && !options.prometheus) throw agentError('PROMETHEUS_DISABLED');
      const jsonFormat = isPretty ? 'prettyJson' : 'json';
      const headers = prometheus ? PROMETHEUS_HEADERS : JSON_HEADERS;
      return whenReady(
        cache.read(prometheus ? 'prometheus' : jsonFormat),
        (body): Reply => ({ kind: 'bytes', status: 200, body, headers, isShared: true }),
      );
    };
    this.routes = [
      defineRoute({
        path: '/v1/metrics',
        methods: ['GET'],
        summary: 'Read the metrics of an agent.',
        describes: {
          query: { format: oneOf('prometheus'), ...NAMED_AGENT_QUERY },
          reply: [{ media: 'application/json', schema: METRICS }, { media: 'text/plain' }],
        },
        acl: options.requiresAcl ? { requires: ['AgentRead'], tokenErrors: 'explained' } : undefined,
        ...NAMED_AGENT,
        handle: (request) => {
          const { query } = request;
          const reply = (): Reply | Promise<Reply> => read(query.get('format') === 'prometheus', query.pretty);
          // The API of a server with `close_ports` stays open, but metrics name its jobs and nodes.
          const isOutsider = ports.isOutsider(request.connection?.remoteAddress ?? '');
          return isOutsider ? request.authorize('AgentRead').then(reply) : reply();
        },
      }),
    ];
  }
}
