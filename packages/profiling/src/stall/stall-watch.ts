import { SystemClock, type Logger, type Phase, type Startable, type Timer } from '@steppe/runtime';
import { explainStalls, setBeat, untilBeatMs, type RecentStall } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { performance } from 'node:perf_hooks';
import { threadId, Worker } from 'node:worker_threads';
import type { Contentions } from '../contention/contention-profile.js';
import { frameTitle } from '../format/shown-stack.js';
import { OWN_THREAD, STALL_THREAD } from '../inspector/inspector-session.js';
import { READ_STACK } from '../inspector/read-stack.js';
import { loadSourceMaps, type CallFrame, type SourcePositions } from '../stack/source-positions.js';
import type { Frame, StackSample } from '../stack/stack-profile.js';
import { StackTotals } from '../stack/stack-totals.js';
import { wrapBlockingCalls } from './blocking-calls.js';
import { AFTER_NATIVE_CODE, STALL_WORKER } from './stall-worker.js';

export interface StallWatchOptions {
  /** Minimum duration of a stall in milliseconds; default 1,000. 0 disables the recording. */
  readonly stallThresholdMs?: number;
  /** A file that holds the stack as JSON while the thread is stuck, and remains if the process ends then; default none. */
  readonly stallFile?: string | undefined;
  /** Whether to wrap `spawnSync` and similar functions of Node.js, so that their callers are known; default false. */
  readonly wrapsBlockingCalls?: boolean;
}

export interface StallWatchDeps {
  readonly logger: Logger;
  readonly positions: SourcePositions;
}

/** A stall that has not ended. `timeMs` is its start in Unix milliseconds. */
export interface StuckThread {
  readonly timeMs: number;
  readonly durationMs: number;
  readonly stack: readonly Frame[];
}

/** What the watching thread saw. `frozenMs` is the time in which that thread did not run either. */
interface Sighting {
  /** Each stack has the time since the last beat at which it was read. */
  readonly stacks: readonly { readonly atMs: number; readonly frames: readonly CallFrame[] }[];
  readonly frozenMs: number;
}

/** A stall of this length is a warning. */
const WARN_MS = 1_000;
/** From this length on, the watching thread reports a stall without waiting for its end. */
const STUCK_MS = 3_000;
const MAX_STACKS = 200;
/** Both threads must read the same clock, also after a test has installed fake timers. */
const hrtime = process.hrtime.bigint.bind(process.hrtime);
const UNSEEN: Sighting = { stacks: [], frozenMs: 0 };
const SUSPENDED = '(process suspended or starved of CPU)';

/**
 * Finds the code that blocks the event loop. This thread notes a beat in shared memory and measures the stalls. A second
 * thread reads the stack while a beat is overdue. Each stall counts once, for the stack that took longest.
 */
export class StallWatch implements Startable, Contentions {
  readonly name = STALL_THREAD;
  readonly phase: Phase = 'storage';
  readonly #thresholdMs: number;
  readonly #options: StallWatchOptions & { readonly installPrefix?: string };
  readonly #deps: StallWatchDeps;
  /** The event loop runs in real time, whatever clock the program has. */
  readonly #clock = new SystemClock({ keepsAlive: false });
  readonly #totals = new StackTotals(MAX_STACKS);
  readonly #beats = new BigInt64Array(new SharedArrayBuffer(8));
  /** The stalls that the watching thread has been asked about, by their last beat. */
  readonly #asked = new Map<bigint, (sighting: Sighting) => void>();
  #recording: Promise<void> = Promise.resolve();
  #undo: (() => void)[] = [];
  #idleMs = 0;
  #latest: RecentStall | undefined;
  #failure: string | undefined;
  #timer: Timer | undefined;
  #worker: Worker | undefined;

  constructor(options: StallWatchOptions & { readonly installPrefix?: string }, deps: StallWatchDeps) {
    this.#thresholdMs = options.stallThresholdMs ?? WARN_MS;
    this.#options = options;
    this.#deps = deps;
  }

  get comment(): string {
    if (this.#thresholdMs === 0) return 'not recorded: set stall_threshold of an agent, or stallThresholdMs, above 0';
    const failure = this.#failure === undefined ? '' : `; stacks may be missing: ${this.#failure}`;
    return `event loop stalls of at least ${this.#thresholdMs} ms since the start, by the code that ran${failure}`;
  }

  async start(): Promise<void> {
    if (this.#thresholdMs === 0 || this.#timer !== undefined) return;
    Atomics.store(this.#beats, 0, hrtime());
    this.#idleMs = performance.nodeTiming.idleTime;
    this.#beat();
    this.#undo = [explainStalls(() => this.#recentStall())];
    const { stallFile: file, installPrefix = '', wrapsBlockingCalls = false } = this.#options;
    const shared = new SharedArrayBuffer(32_768);
    const call = { length: new Int32Array(shared, 0, 1), text: new Uint8Array(shared, 4) };
    const limits = { thresholdMs: this.#thresholdMs, stuckMs: Math.max(STUCK_MS, this.#thresholdMs) };
    const expression = `${READ_STACK}(1)`;
    const workerData = { ...limits, beats: this.#beats, call, threadId, file, installPrefix, expression };
    try {
      // The preloads of the program must not run in this thread.
      this.#worker = new Worker(STALL_WORKER, { eval: true, name: this.name, workerData, execArgv: [], env: {} })
        .on('message', (message: (Sighting & { readonly beat: bigint }) | { readonly error: string }) =>
          'error' in message ? this.#fail(message.error) : this.#asked.get(message.beat)?.(message),
        )
        .on('error', (error) => this.#fail(errorMessage(error)))
        .on('exit', () => {
          this.#worker = undefined;
          for (const answer of this.#asked.values()) answer(UNSEEN);
        });
      this.#worker.unref();
      if (wrapsBlockingCalls) this.#undo.push(wrapBlockingCalls(call));
    } catch (error) {
      this.#fail(errorMessage(error));
    }
  }

  async stop(): Promise<void> {
    if (this.#timer !== undefined) this.#beat();
    this.#timer?.cancel();
    this.#timer = undefined;
    for (const undo of this.#undo.splice(0)) undo();
    await this.#recording;
    await this.#worker?.terminate();
  }

  /** Includes a stall that has only just ended. */
  async samples(): Promise<readonly StackSample[]> {
    if (this.#timer !== undefined) this.#beat();
    await this.#recording;
    return this.#totals.samples();
  }

  /**
   * While this thread is stuck, the watching thread runs `program` in a third thread, with `data` as its `workerData`. It
   * posts a `StuckThread` from time to time, and `null` at the end of the stall.
   */
  reportWith(program: string, data: unknown): void {
    this.#worker?.postMessage({ program, data }, []);
  }

  /** Logs and counts the stall in which an earlier process has ended. */
  addEarlier({ timeMs, durationMs, stack }: StuckThread): void {
    this.#totals.add({ stack, values: [1, Math.round(durationMs * 1e6)], labels: { thread: 'earlier process' } });
    const fields = { since: new Date(timeMs).toISOString(), ...fieldsOf(durationMs, stack) };
    this.#deps.logger.warn('event loop was stalled when the process ended', fields);
  }

  #beat(): void {
    const [now, idleMs] = [hrtime(), performance.nodeTiming.idleTime];
    const beat = Atomics.exchange(this.#beats, 0, now);
    const gapMs = Number(now - beat) / 1e6;
    const activeMs = gapMs - (idleMs - this.#idleMs);
    this.#idleMs = idleMs;
    const quietMs = Math.max(1, this.#thresholdMs / 2);
    // Work between the last beat and a stall counts as a part of that stall, so a busy thread beats more often.
    const waitMs = activeMs > gapMs / 5 ? Math.max(5, quietMs / 10) : untilBeatMs(this.#clock, quietMs);
    this.#timer?.cancel();
    this.#timer = setBeat(this.#clock, waitMs, () => this.#beat());
    if (activeMs >= this.#thresholdMs) this.#measured(activeMs, this.#ask(beat));
    // A process that is suspended while it waits for input counts that time as idle.
    else if (gapMs - quietMs >= Math.max(WARN_MS, this.#thresholdMs))
      this.#measured(gapMs, { ...UNSEEN, frozenMs: gapMs });
    // The watching thread may have taken this gap for a stall, and must withdraw its report.
    else if (gapMs >= Math.max(STUCK_MS, this.#thresholdMs)) void this.#ask(beat);
  }

  #ask(beat: bigint): Promise<Sighting> | Sighting {
    const worker = this.#worker;
    if (worker === undefined) return UNSEEN;
    worker.ref();
    worker.postMessage(beat, []);
    return new Promise<Sighting>((resolve) => this.#asked.set(beat, resolve)).finally(() => {
      this.#asked.delete(beat);
      if (this.#asked.size === 0) worker.unref();
    });
  }

  #measured(durationMs: number, sighting: Promise<Sighting> | Sighting): void {
    const stall: RecentStall = { endedAtMs: performance.now(), durationMs };
    if (durationMs >= WARN_MS) this.#latest = stall;
    const record = async (): Promise<void> => this.#record(stall, await sighting);
    this.#recording = this.#recording.then(record).catch((error: unknown) => this.#fail(errorMessage(error)));
  }

  async #record(stall: RecentStall, { stacks, frozenMs }: Sighting): Promise<void> {
    const { logger, positions } = this.#deps;
    const { durationMs } = stall;
    await loadSourceMaps(stacks.flatMap(({ frames }) => frames));
    const parts = new StackTotals(MAX_STACKS);
    const add = (stack: readonly Frame[], ms: number): void => parts.add({ stack, values: [Math.max(0, ms)] });
    const ranMs = stacks.length === 0 && frozenMs > 0 ? 0 : Math.max(0, durationMs - frozenMs);
    // Stacks are timed from the last beat, which may have been before the stall.
    const scale = ranMs / (stacks.at(-1)?.atMs ?? 1);
    for (const [i, { atMs, frames }] of stacks.entries()) {
      add(
        frames.map((frame) => positions.frameOf(frame)),
        (atMs - (stacks[i - 1]?.atMs ?? 0)) * scale,
      );
    }
    if (frozenMs > 0) add([noteFrame(SUSPENDED)], durationMs - ranMs);
    else if (stacks.length === 0) add([noteFrame('(stack not recorded)')], durationMs);
    const sorted = parts.samples().toSorted((a, b) => (b.values[0] ?? 0) - (a.values[0] ?? 0));
    for (const [i, { stack, values }] of sorted.entries()) {
      const ns = Math.round((values[0] ?? 0) * 1e6);
      this.#totals.add({ stack, values: [i === 0 ? 1 : 0, ns], labels: { thread: OWN_THREAD } });
    }
    const isSuspended = ranMs < durationMs / 2;
    const stack = sorted.find((sample) => sample.stack[0]?.functionName !== SUSPENDED)?.stack ?? [];
    const fields = isSuspended ? { duration_ms: Math.round(durationMs) } : fieldsOf(durationMs, stack);
    if (this.#latest === stall) this.#latest = { ...stall, place: 'at' in fields ? `at ${fields.at}` : SUSPENDED };
    const message = isSuspended ? 'process was suspended or starved of CPU' : 'event loop stalled';
    logger[durationMs >= WARN_MS ? 'warn' : 'debug'](message, fields);
  }

  #recentStall(): RecentStall | undefined {
    this.#beat();
    return this.#latest;
  }

  #fail(reason: string): void {
    if (this.#failure === reason) return;
    this.#failure = reason;
    this.#deps.logger.faults?.set(this, 'the stacks of stalls may be missing; the log has the reason');
    this.#deps.logger.warn('failed to record the stacks of event loop stalls', { error: reason });
  }
}

const noteFrame = (functionName: string): Frame => ({ functionName, file: '', line: 0 });

/** `at` is the innermost function that is not a part of Node.js. */
function fieldsOf(ms: number, stack: readonly Frame[]): { duration_ms: number; at: string; stack: string } {
  const place = stack.find(({ file }) => file !== '' && !file.startsWith('node:')) ?? stack[0];
  const isLate = stack[0]?.functionName === AFTER_NATIVE_CODE && place !== stack[0];
  const at = place === undefined ? '' : `${isLate ? 'before ' : ''}${frameTitle(place)}`;
  const lines = stack.map(({ functionName: name, file, line }) => `at ${name}${file && ` (${file}:${line})`}`);
  return { duration_ms: Math.round(ms), at, stack: lines.join('\n') };
}
