import { UnexpectedResponse } from '@steppe/api';
import { statusOf } from '@steppe/api/internal';
import type { StreamFrame } from '@steppe/log-stream';
import type { Clock } from '@steppe/runtime';
import { AbortScope, backoffMs, onAbort, retry, WakeableSleep } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { Tail, TAIL_IS_CUT, type StartPosition } from '../../alloc/tail.js';
import type { LogChanges } from './log-changes.js';
import type { LogOutput } from './log-output.js';
import { LogPosition, OUTPUT_IS_MISSING } from './log-position.js';
import type { LogRequests } from './log-requests.js';
import type { LogSource } from './log-sources.js';

interface TaskLogDeps {
  readonly requests: Pick<LogRequests, 'canStream' | 'stream' | 'read'>;
  readonly changes: LogChanges;
  readonly clock: Clock;
  readonly output: LogOutput;
  readonly signal: AbortSignal;
}

const POLL = { baseMs: 500, maxMs: 4_000 };
const RETRY = { baseMs: 250, maxMs: 5_000 };
/** Output may reach its file just after the end of the task. */
const SETTLE_MS = 1_000;
/** A log whose changes are reported is only streamed while they are less than this time apart. */
const QUIET_MS = 3_000;
/** A task that writes without a pause gives up its connection after this many bytes. */
const TURN_BYTES = 4 * 1_024 * 1_024;

const isCollected = (error: unknown): boolean => error instanceof UnexpectedResponse && error.code === 'ALLOC_UNKNOWN';

/** Prints the standard output or standard error of one task, each byte once. */
export class TaskLog {
  readonly #deps: TaskLogDeps;
  readonly #pause: WakeableSleep;
  #source: LogSource;
  #position: LogPosition;
  /** Set until the first read, if that starts near the end. */
  #tail: StartPosition | undefined;
  #stream: AbortScope | undefined;
  #isRemoved = false;
  #hasGap = false;
  #failures = 0;
  #idleReads = 0;
  #changedAtMs = -Infinity;
  #busyUntilMs = -Infinity;

  /** @param start - `undefined` for a task that has started after the command */
  constructor(source: LogSource, start: StartPosition | undefined, deps: TaskLogDeps) {
    this.#source = source;
    this.#position = new LogPosition({ isNew: start === undefined });
    this.#tail = start?.origin === 'end' ? start : undefined;
    this.#deps = deps;
    this.#pause = new WakeableSleep(deps);
  }

  /** @param source - `undefined` if the servers have deleted the allocation */
  update(source: LogSource | undefined): void {
    if (source?.end === this.#source.end) return;
    this.#isRemoved = source === undefined;
    this.#source = source ?? { ...this.#source, end: this.#source.end || 'removed' };
    this.#stream?.setDeadline({ clock: this.#deps.clock, timeoutMs: SETTLE_MS });
    this.#pause.wake();
  }

  /** Prints the existing output. @returns whether all of it could be read @throws if the token may not read it */
  async print(): Promise<boolean> {
    const { clock, output, signal } = this.#deps;
    try {
      const isRetryable = (error: unknown): boolean => statusOf(error) === 429;
      await retry({ clock, backoff: RETRY, maxAttempts: 6, isRetryable }, () => this.#readToEnd(Infinity));
      return !this.#hasGap;
    } catch (error) {
      if (signal.aborted || statusOf(error) === 403) throw error;
      output.notify(this.#describe(error));
      return false;
    } finally {
      output.flush();
    }
  }

  /** Resolves when the allocation is gone or the signal aborts. @throws if the token may not read the log */
  async follow(): Promise<void> {
    const { changes, output, signal } = this.#deps;
    const release = onAbort(signal, () => this.#pause.wake());
    try {
      while (!signal.aborted && !this.#isRemoved) {
        await this.#pause.wait(await this.#advance().catch((error: unknown) => this.#fail(error)));
      }
    } finally {
      release();
      changes.forget(this.#source);
      output.flush();
    }
  }

  /** @returns the time until the next call, unless the task changes */
  async #advance(): Promise<number> {
    const { requests, changes, clock, output, signal } = this.#deps;
    const { end } = this.#source;
    if (end !== '') changes.forget(this.#source);
    // Reading first proves that the node is there, before the log takes one of the few streams.
    await this.#readToEnd();
    if (this.#failures > 1) output.notify('the log is available again');
    this.#failures = 0;
    if (end !== '') {
      await this.#pause.wait(SETTLE_MS);
      await this.#readToEnd();
      output.flush();
      // A restart of the allocation can run a finished task again.
      return this.#source.end === end && !this.#isRemoved && !signal.aborted ? Infinity : 0;
    }
    this.#idleReads += 1;
    changes.listen(this.#source, () => this.#noteChange());
    const isReported = changes.isReported(this.#source);
    if (isReported && !(requests.canStream && clock.monotonic() < this.#busyUntilMs)) return Infinity;
    if (!requests.canStream || this.#source.end !== '') return backoffMs(POLL, this.#idleReads);
    const scope = new AbortScope({ signals: [signal] });
    this.#stream = scope;
    if (isReported) scope.setDeadline({ clock, timeoutMs: QUIET_MS });
    try {
      await this.#copy(requests.stream({ ...this.#source.query, ...this.#position.resume() }, scope), Infinity);
    } finally {
      scope.abort();
    }
    return RETRY.baseMs;
  }

  #noteChange(): void {
    // The last reads of an ended task keep their own times.
    if (this.#source.end !== '') return;
    const { clock } = this.#deps;
    this.#busyUntilMs = this.#changedAtMs + QUIET_MS;
    this.#changedAtMs = clock.monotonic();
    this.#stream?.setDeadline({ clock, timeoutMs: QUIET_MS });
    this.#pause.wake();
  }

  /** @returns the time until the next attempt */
  #fail(error: unknown): number {
    const { output, signal } = this.#deps;
    if (statusOf(error) === 403) throw error;
    if (signal.aborted || this.#isRemoved) return 0;
    if (isCollected(error) && this.#source.end !== '') {
      output.flush();
      output.notify(this.#describe(error));
      return Infinity;
    }
    this.#failures += 1;
    // A single broken connection is not worth a message.
    if (this.#failures === 2) output.notify(`${this.#describe(error)}; retrying`);
    return backoffMs(RETRY, this.#failures);
  }

  #describe(error: unknown): string {
    const { end, nodeName } = this.#source;
    return isCollected(error) && end !== ''
      ? 'the log has been garbage-collected'
      : `cannot read the log on node ${nodeName}: ${errorMessage(error)}`;
  }

  /** @param turnBytes - each further request reads to a later end, so only a follower may take turns */
  async #readToEnd(turnBytes = TURN_BYTES): Promise<void> {
    if (this.#tail !== undefined) return this.#readTail(this.#tail);
    for (let isAtEnd = false; !isAtEnd; ) {
      isAtEnd = await this.#read(this.#position.resume(), (frames) => this.#copy(frames, turnBytes));
    }
  }

  /** Prints nothing before it has the whole tail, so that it can be repeated. */
  async #readTail({ offset, lines }: StartPosition): Promise<void> {
    const { output } = this.#deps;
    const position = new LogPosition();
    const tail = new Tail(offset, lines);
    await this.#read({ origin: 'end', offset }, async (frames) => {
      for await (const frame of frames) {
        tail.push({ ...frame, data: position.advance(frame).bytes });
        if (tail.isFull) break;
      }
    });
    const { parts, earlier, isCut } = tail.lastLines();
    if (earlier !== undefined) return this.#readTail(earlier);
    this.#position = position;
    this.#tail = undefined;
    if (isCut) output.notify(TAIL_IS_CUT);
    for (const { data, timeMs } of parts) await output.write(data, timeMs);
  }

  #read<T>(range: object, consume: (frames: AsyncIterable<StreamFrame>) => Promise<T>): Promise<T> {
    const { query, nodeId } = this.#source;
    return this.#deps.requests.read({ ...query, ...range }, { nodeId, signal: this.#deps.signal }, consume);
  }

  /** @returns whether the frames ended within the limit */
  async #copy(frames: AsyncIterable<StreamFrame>, maxBytes: number): Promise<boolean> {
    const { output } = this.#deps;
    let size = 0;
    for await (const frame of frames) {
      const { bytes, hasGap } = this.#position.advance(frame);
      if (hasGap) {
        this.#hasGap = true;
        output.flush();
        output.notify(OUTPUT_IS_MISSING);
      }
      if (bytes.length === 0) continue;
      this.#idleReads = 0;
      await output.write(bytes, frame.timeMs);
      size += bytes.length;
      if (size >= maxBytes) return false;
    }
    return true;
  }
}
