import type { Clock } from '../clock/clock.js';
import type { Logger } from '../logger/logger.js';
import type { Random } from '../random/random.js';
import { onAbort } from '../waiting/abort-scope.js';
import { backoffMs, type BackoffOptions } from '../waiting/backoff.js';
import { WakeableSleep } from '../waiting/wakeable-sleep.js';
import { BackgroundWork } from './background-work.js';
import { CallStack } from './call-stack.js';

export interface DutyOptions {
  /** Completes the sentence "failed to …". Health shows it to everybody. */
  readonly task: string;
  /** The pause after a round. Default: until the next {@link Duty.wake}. */
  readonly intervalMs?: number;
  /** The pause before the first round, after the start and in each term. Default: none. */
  readonly delayMs?: number;
  /** Default: from a second up to a minute, but never longer than the interval. */
  readonly retry?: BackoffOptions;
  /** What health says from the first failure on. Default: a sentence with the task, once failures have lasted. */
  readonly fault?: string;
  /** Makes it a duty of the leader. */
  readonly whileLeading?: {
    readonly isLeader: boolean;
    onDidChange(listener: (isLeader: boolean) => void): () => void;
  };
  /** Called at once when the duty stops, or the term ends. */
  readonly onEnd?: () => void;
  /** Its signal aborts when the duty stops, or the term ends. @returns the next pause, if that is not the interval */
  readonly round: (signal: AbortSignal) => number | void | Promise<number | void>;
}

export interface DutyDeps {
  readonly clock: Clock;
  /** Logs failed rounds. If it is absent, they are only repeated. */
  readonly logger?: Logger | undefined;
  /** Adds jitter to retries. */
  readonly random?: Random | undefined;
}

/** Single failures are normal, as during an election. */
const FAULT_AFTER_MS = 30_000;
const LOG_AGAIN_MS = 60_000;
/** A new cause is logged at once, unless every failure has another text. */
const MAX_LOGGED_CAUSES = 3;
/** This many stack frames reach the service that owns a duty. */
const ORIGIN_FRAMES = 2;

/**
 * Background work in rounds. Rounds never overlap, not even those of two terms. One that fails is logged and repeated
 * with backoff, and health warns when that lasts.
 */
export class Duty {
  readonly #options: DutyOptions;
  readonly #deps: DutyDeps;
  readonly #origin = new CallStack(ORIGIN_FRAMES, Duty);
  #pause: WakeableSleep;
  #term: AbortController | undefined;
  #running: Promise<void> | undefined;
  #round: ReturnType<DutyOptions['round']> = undefined;
  /** The number of terms that have not ended yet. */
  #terms = 0;
  #unlisten: (() => void) | undefined;

  constructor(options: DutyOptions, deps: DutyDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#pause = new WakeableSleep(deps);
  }

  start(): void {
    const { whileLeading } = this.#options;
    this.#unlisten ??= whileLeading?.onDidChange((isLeader) => (isLeader ? this.#begin() : this.#end()));
    if (whileLeading?.isLeader !== false) this.#begin();
  }

  /** Asks for a round now, or after the one in progress. */
  wake(): void {
    this.#pause.wake();
  }

  /** Resolves when the round in progress has ended. */
  async stop(): Promise<void> {
    this.#unlisten?.();
    this.#unlisten = undefined;
    this.#end();
    await this.#running;
  }

  /** Resolves when the round in progress, if there is one, has succeeded or failed. */
  async attempted(): Promise<void> {
    await Promise.allSettled([this.#round]);
  }

  /** Aborts the round in progress, and begins anew, if the duty runs. */
  restart(): void {
    if (this.#term === undefined) return;
    this.#end();
    this.#begin();
  }

  /** Starts the duty, and stops it when the signal aborts. */
  async runUntil(signal: AbortSignal): Promise<void> {
    if (signal.aborted) return;
    this.start();
    await new Promise((resolve) => onAbort(signal, () => resolve(this.stop())));
  }

  #begin(): void {
    if (this.#term !== undefined) return this.wake();
    this.#term = new AbortController();
    this.#pause = new WakeableSleep(this.#deps);
    this.#running = this.#run(this.#term.signal, this.#pause, this.#terms > 0 ? this.#running : undefined);
  }

  #end(): void {
    this.#term?.abort(new Error(`no longer has to ${this.#options.task}`));
    this.#term = undefined;
    this.#pause.wake();
    this.#options.onEnd?.();
  }

  async #run(signal: AbortSignal, pause: WakeableSleep, previous: Promise<void> | undefined): Promise<void> {
    const { task, round, fault, intervalMs = Number.POSITIVE_INFINITY, delayMs = 0 } = this.#options;
    const { retry = { baseMs: 1_000, maxMs: Math.min(intervalMs, 60_000) } } = this.#options;
    const { clock, logger, random } = this.#deps;
    let failing: { count: number; loggedMs: number; readonly sinceMs: number } | undefined;
    const logged = new Set<string>();
    const work = new BackgroundWork('task', task, 'waiting', new WeakRef(this.#origin));
    this.#terms += 1;
    if (previous !== undefined) await previous;
    if (delayMs > 0) await pause.wait(delayMs);
    while (!signal.aborted) {
      let pauseMs: number;
      try {
        work.state = 'running';
        this.#round = round(signal);
        pauseMs = (await this.#round) ?? intervalMs;
        if (failing !== undefined) logger?.faults?.set(this, undefined);
        failing = undefined;
      } catch (error) {
        if (signal.aborted) break;
        const nowMs = clock.monotonic();
        failing ??= { count: 0, loggedMs: Number.NEGATIVE_INFINITY, sinceMs: nowMs };
        failing.count += 1;
        if (nowMs - failing.loggedMs >= LOG_AGAIN_MS) {
          failing.loggedMs = nowMs;
          logged.clear();
        }
        const cause = (error as Error | undefined)?.message || String(error);
        const isNewCause = !logged.has(cause) && logged.size < MAX_LOGGED_CAUSES;
        if (isNewCause) logged.add(cause);
        logger?.[isNewCause ? 'warn' : 'debug'](`failed to ${task}`, { error: cause });
        if (fault !== undefined || nowMs - failing.sinceMs >= FAULT_AFTER_MS)
          logger?.faults?.set(this, fault ?? `the agent fails to ${task}`);
        pauseMs = backoffMs(retry, failing.count, random?.next());
      }
      work.state = failing === undefined ? 'waiting' : 'failing';
      await pause.wait(pauseMs);
    }
    work.end();
    logger?.faults?.set(this, undefined);
    this.#terms -= 1;
  }
}
