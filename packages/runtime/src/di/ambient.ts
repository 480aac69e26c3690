import { SystemClock } from '../clock/system-clock.js';
import { noMetrics } from '../metrics/metrics.js';
import { SystemRandom } from '../random/random.js';
import { withDefault } from './provide.js';
import { Clock, Metrics, Random } from './tokens.js';

/**
 * The services that every library takes, with their defaults. A default is not a binding, because a second binding of
 * the token, by another module or by the program, would then be ambiguous.
 */
export const ambient = {
  clock: withDefault(Clock, () => new SystemClock()),
  random: withDefault(Random, () => new SystemRandom()),
  metrics: withDefault(Metrics, () => noMetrics),
} as const;
