export { ambient } from './ambient.js';
export { createLifecycle } from './create-lifecycle.js';
export { runtimeModule } from './module.js';
export { many, namedLogger, optional, provide, withDefault } from './provide.js';
export type { Dependencies, Injected, Injection } from './provide.js';
export { token } from './token.js';
export {
  Clock,
  DefaultMetrics,
  Logger,
  Metrics,
  MetricSink,
  MetricSource,
  MetricsReader,
  Random,
  Startable,
} from './tokens.js';
