import { ContainerModule } from 'inversify';
import { SystemClock } from '../clock/system-clock.js';
import { MetricsRegistry } from '../metrics/metrics-registry.js';
import { SystemRandom } from '../random/random.js';
import { provide } from './provide.js';
import { Clock, DefaultMetrics, Metrics, MetricsReader, Random } from './tokens.js';

/**
 * Binds the system clock, real random numbers and an in-memory metrics registry. `Logger` is bound by
 * `@steppe/log-stream`.
 */
export const runtimeModule = new ContainerModule(({ bind }) => {
  provide(bind(Clock), {}, () => new SystemClock());
  provide(bind(Random), {}, () => new SystemRandom());
  provide(bind(DefaultMetrics), { clock: Clock }, (deps) => new MetricsRegistry({ prefix: 'nomad' }, deps));
  bind(Metrics).toService(DefaultMetrics);
  bind(MetricsReader).toService(DefaultMetrics);
});
