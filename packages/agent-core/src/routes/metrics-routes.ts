import type { HttpRouteContribution } from '@steppe/http';
import { bytes, defineRoute, json } from '@steppe/http';
import { oneOf } from '@steppe/http/schema';
import type { MetricsReader } from '@steppe/runtime';
import type { CurrentMetrics } from '../metrics/current-metrics.js';
import { encodeMetrics } from '../metrics/metrics-json.js';
import { encodePrometheus, PROMETHEUS_CONTENT_TYPE } from '../metrics/metrics-prometheus.js';
import { agentError } from './errors.js';
import { METRICS } from './schemas/metrics.js';

interface MetricsRoutesDeps {
  readonly reader: MetricsReader;
  /** Updates the gauges that `reader` returns. */
  readonly collect: () => void;
  readonly current: Pick<CurrentMetrics, 'collect'>;
}

/** `GET /v1/metrics`, as JSON or in the Prometheus text format (`format=prometheus`). */
export class MetricsRoutes implements HttpRouteContribution {
  readonly routes;

  constructor(options: { readonly prometheus: boolean }, { reader, collect, current }: MetricsRoutesDeps) {
    this.routes = [
      defineRoute({
        path: '/v1/metrics',
        methods: ['GET'],
        summary: 'Read the metrics of this agent.',
        describes: {
          query: { format: oneOf('prometheus') },
          reply: [{ media: 'application/json', schema: METRICS }, { media: 'text/plain' }],
        },
        acl: undefined,
        parameters: (query) => ({ prometheus: query.get('format') === 'prometheus' }),
        handle: async ({ parameters }) => {
          if (parameters.prometheus && !options.prometheus) throw agentError('PROMETHEUS_DISABLED');
          collect();
          const measured = await current.collect();
          if (!parameters.prometheus) {
            const [kept, now] = [reader.latest(), measured.latest()];
            const counters = [...kept.counters, ...now.counters];
            return json(encodeMetrics({ ...kept, counters, gauges: [...kept.gauges, ...now.gauges] }));
          }
          const [kept, now] = [reader.cumulative(), measured.cumulative()];
          const counters = [...kept.counters, ...now.counters];
          const text = encodePrometheus({ ...kept, counters, gauges: [...kept.gauges, ...now.gauges] });
          return bytes(text, { 'Content-Type': PROMETHEUS_CONTENT_TYPE });
        },
      }),
    ];
  }
}
