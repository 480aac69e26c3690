import type { Clock } from '../clock/clock.js';
import type { Logger } from '../logger/logger.js';
import { abortable, AbortScope } from '../waiting/abort-scope.js';
import { BackgroundWork } from './background-work.js';
import { PHASES, type Phase, type Startable } from './startable.js';

export interface LifecycleOptions {
  /** Time for each component to stop, in milliseconds. Default: 5000. */
  readonly stopTimeoutMs?: number;
}

export interface LifecycleDeps {
  readonly clock: Clock;
  readonly logger: Logger;
}

/** How long a stop waits for a start that it has aborted, in milliseconds. */
const ABORT_TIMEOUT_MS = 1_000;

/** Runs a fixed set of {@link Startable}s: phases in sequence, and the components of a phase in parallel. */
export class Lifecycle {
  readonly #parts: readonly Startable[];
  readonly #deps: LifecycleDeps;
  readonly #stopTimeoutMs: number;
  readonly #attempted: Startable[] = [];
  /** The starts in progress. They never reject. */
  readonly #starting = new Map<Startable, Promise<unknown>>();
  readonly #startAbort = new AbortController();
  #stopping: Promise<void> | undefined;

  constructor(parts: readonly Startable[], options: LifecycleOptions, deps: LifecycleDeps) {
    this.#parts = parts;
    this.#deps = deps;
    this.#stopTimeoutMs = options.stopTimeoutMs ?? 5_000;
  }

  /**
   * Resolves when all components are running. On the first failure, stops the components that were started and rejects
   * with the error.
   */
  async start(): Promise<void> {
    const misplaced = this.#parts.find(({ phase }) => !PHASES.includes(phase));
    if (misplaced !== undefined) throw new Error(`the phase of ${misplaced.name} must be one of ${PHASES.join(', ')}`);
    for (const phase of PHASES) {
      this.#startAbort.signal.throwIfAborted();
      const parts = this.#of(phase);
      if (parts.length === 0) continue;
      const results = await Promise.allSettled(parts.map((part) => this.#startPart(part)));
      const failure = results.find((result) => result.status === 'rejected');
      if (failure !== undefined) {
        await this.stop();
        throw failure.reason as Error;
      }
    }
  }

  /**
   * Stops the started components in reverse order. Never rejects; errors are logged. Repeated calls return the same
   * promise.
   */
  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  async #startPart(part: Startable): Promise<void> {
    this.#attempted.push(part);
    const started = (async () => part.start({ signal: this.#startAbort.signal }))();
    void new BackgroundWork('step', `start ${part.name}`, 'starting').until(started);
    this.#starting.set(part, Promise.allSettled([started]));
    try {
      await started;
    } finally {
      this.#starting.delete(part);
    }
  }

  async #stop(): Promise<void> {
    this.#startAbort.abort(new Error('the agent is stopping'));
    for (const phase of PHASES.toReversed()) {
      const parts = this.#attempted.filter((part) => part.phase === phase);
      await Promise.all(parts.map((part) => this.#stopAfterStart(part)));
    }
  }

  /** A start in progress may still open a port or set a timer, which an earlier stop would miss. */
  async #stopAfterStart(part: Startable): Promise<void> {
    const starting = this.#starting.get(part);
    if (starting !== undefined) {
      const isSettled = await new Promise<boolean>((resolve) => {
        const timer = this.#deps.clock.setTimer(ABORT_TIMEOUT_MS, () => resolve(false));
        void starting.finally(() => {
          timer.cancel();
          resolve(true);
        });
      });
      if (!isSettled) void starting.then(() => this.#stopPart(part));
    }
    await this.#stopPart(part);
  }

  async #stopPart(part: Startable): Promise<void> {
    const { clock, logger } = this.#deps;
    const timeoutMs = Math.max(this.#stopTimeoutMs, part.stopTimeoutMs ?? 0);
    const deadline = new AbortScope({ clock, timeoutMs, reason: () => new Error('stop deadline exceeded') });
    const stopped = (async () => part.stop({ signal: deadline.signal }))().catch((error: unknown) => {
      logger.error('component failed to stop', { part: part.name, error });
    });
    void new BackgroundWork('step', `stop ${part.name}`, 'stopping').until(stopped);
    await abortable(stopped, deadline.signal).catch(() => {
      logger.warn('component did not stop in time', { part: part.name, timeout_ms: timeoutMs });
    });
    deadline.abort(new Error('stopped'));
  }

  #of(phase: Phase): readonly Startable[] {
    return this.#parts.filter((part) => part.phase === phase);
  }
}
