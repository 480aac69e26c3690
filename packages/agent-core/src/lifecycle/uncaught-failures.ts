import type { Clock, Logger, Metrics } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { LRUCache } from '@steppe/values/internal';
import { AGENT_METRICS } from '../metrics/agent-metrics.js';

export interface UncaughtFailuresDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** Interval at which a repeated error is logged again, milliseconds. */
const REPEAT_MS = 10_000;
/** Maximum number of different errors that are counted; after that, all counts are reset. */
const MAX_KNOWN = 100;

/**
 * Logs uncaught errors with the function that was running: exceptions in callbacks of timers, sockets and events, and
 * unhandled rejections. They do not justify terminating an agent that other agents and tasks depend on.
 */
export class UncaughtFailures {
  readonly #deps: UncaughtFailuresDeps;
  readonly #known = new LRUCache<string, { loggedAtMs: number; suppressed: number }>({ max: MAX_KNOWN });

  constructor(deps: UncaughtFailuresDeps) {
    this.#deps = deps;
  }

  /** @param kind - the name of the Node.js event: `uncaughtException` or `unhandledRejection` */
  report(error: unknown, kind: string): void {
    const { clock, logger, metrics } = this.#deps;
    metrics.incrCounter(AGENT_METRICS.uncaughtFailures);
    const running = runningAt(error);
    const message = errorMessage(error);
    const key = `${message}\n${running}`;
    const known = this.#known.get(key);
    if (known !== undefined && clock.monotonic() - known.loggedAtMs < REPEAT_MS) {
      known.suppressed += 1;
      return;
    }
    this.#known.set(key, { loggedAtMs: clock.monotonic(), suppressed: 0 });
    logger.error('uncaught error, agent continues', {
      error: message,
      running,
      kind,
      ...(known === undefined || known.suppressed === 0 ? {} : { repeated: known.suppressed }),
      stack: error instanceof Error ? error.stack : undefined,
    });
  }
}

/** The innermost stack frame outside Node.js and dependencies. */
function runningAt(error: unknown): string {
  const frames = error instanceof Error ? (error.stack ?? '').split('\n').filter((line) => /^\s+at /.test(line)) : [];
  const own = frames.find((line) => !line.includes('node:') && !line.includes('node_modules')) ?? frames[0];
  return own?.replace(/^\s+at (?:async )?/, '').replace(/ \((?:.*[/\\])?/, ' (') ?? 'unknown';
}
