import type { Container } from 'inversify';
import { SystemClock } from '../clock/system-clock.js';
import { Lifecycle, type LifecycleOptions } from '../lifecycle/lifecycle.js';
import { silentLogger } from '../logger/logger.js';
import { Clock, Logger, Startable } from './tokens.js';

/** Creates every `Startable` of a container, and returns the lifecycle that starts and stops them in order. */
export function createLifecycle(container: Container, options: LifecycleOptions = {}): Lifecycle {
  return new Lifecycle(container.getAll(Startable), options, {
    clock: container.get(Clock, { optional: true }) ?? new SystemClock(),
    logger: container.get(Logger, { optional: true }) ?? silentLogger,
  });
}
