import type { TaskLogGap, TaskLogSink } from '@steppe/extension';
import { failureText } from '@steppe/extension/internal';
import { TimeSlicer, type Clock, type Logger, type Metrics, type Random } from '@steppe/runtime';
import { raceDeadline, retry, WakeableSleep } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { AllocationOutput } from './allocation-output.js';
import { CHUNK_BYTES } from './log-chunk.js';
import { TASK_LOG_METRICS } from './metrics.js';
import type { OutputStream, StreamRead } from './output-stream.js';

export interface DeliveryDeps {
  readonly allocations: ReadonlyMap<string, AllocationOutput>;
  /** Called after each batch. @param hasMoved - whether a cursor has moved */
  readonly onCommit: (hasMoved: boolean) => Promise<void>;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

interface Waiting {
  readonly owner: AllocationOutput;
  readonly stream: OutputStream;
  readonly turn: number;
}

const DEFAULT_TIMEOUT_MS = 30_000;
const RETRY = { baseMs: 1_000, maxMs: 30_000 };
const POLL_MS = 1_000;
/** The time after which a batch reads no further stream of a job. */
const JOB_SHARE_MS = 100;
const MAX_LINES = 4_096;
/** Further gaps are only logged and counted. */
const MAX_WAITING_GAPS = 1_024;

/** Delivers the output of all tasks to one sink. It reads the log files, so it has no queue, and holds only one batch. */
export class Delivery {
  readonly #sink: TaskLogSink;
  readonly #deps: DeliveryDeps;
  readonly #labels: { readonly sink: string };
  readonly #pause: WakeableSleep;
  readonly #finishing = new AbortController();
  readonly #ending = new AbortController();
  readonly #gaps: TaskLogGap[] = [];
  /** When each stream was last looked at, so that a busy one cannot starve the others. */
  readonly #turns = new WeakMap<OutputStream, number>();
  #turn = 0;
  #running: Promise<void> | undefined;

  constructor(sink: TaskLogSink, deps: DeliveryDeps) {
    this.#sink = sink;
    this.#deps = deps;
    this.#labels = { sink: sink.name };
    this.#pause = new WakeableSleep(deps);
  }

  start(): void {
    // Every failure is retried, so this only rejects with the end of the delivery.
    this.#running = this.#run().catch(() => undefined);
  }

  /** Delivers what has been written so far, and then ends. Gives up when the sink fails. */
  async finish(): Promise<void> {
    this.#finishing.abort();
    this.#pause.wake();
    await this.#running;
  }

  /** Aborts the call in progress, and makes no further one. */
  async abort(): Promise<void> {
    this.#ending.abort(new Error('the agent is stopping'));
    await this.finish();
  }

  /** Logs and counts a loss now, and tells the sink before its next lines. */
  reportGap({ source }: OutputStream, reason: TaskLogGap['reason'], bytes: number, { isCut = false } = {}): void {
    if (bytes === 0 && !isCut) return;
    const { logger, metrics } = this.#deps;
    const { allocId, task, stream } = source;
    const message = bytes === 0 ? 'task log sink may have missed output' : 'task log sink has missed output';
    logger.warn(message, { ...this.#labels, alloc_id: allocId, task, stream, reason, bytes });
    if (bytes > 0) metrics.incrCounter(TASK_LOG_METRICS.lostBytes, bytes, { ...this.#labels, reason });
    if (this.#gaps.length < MAX_WAITING_GAPS) this.#gaps.push({ ...source, reason, bytes });
  }

  async #run(): Promise<void> {
    const slices = new TimeSlicer(this.#deps.clock);
    while (!this.#ending.signal.aborted) {
      const isLast = this.#finishing.signal.aborted;
      const { reads, hasMore } = await this.#readBatch(slices);
      await this.#deliver(reads);
      if (hasMore) continue;
      if (isLast) return;
      await this.#pause.wait(POLL_MS);
    }
  }

  async #readBatch(slices: TimeSlicer): Promise<{ readonly reads: readonly StreamRead[]; readonly hasMore: boolean }> {
    const { signal } = this.#ending;
    const { clock } = this.#deps;
    const reads: StreamRead[] = [];
    let [lines, bytes, isCutShort] = [0, 0, false];
    for (const job of this.#listJobs()) {
      const endMs = clock.monotonic() + JOB_SHARE_MS;
      for (const [i, { owner, stream }] of job.entries()) {
        if (i > 0 && clock.monotonic() > endMs) {
          isCutShort = true;
          break;
        }
        if (slices.isOver) await slices.next({ signal });
        this.#turns.set(stream, (this.#turn += 1));
        const read = await this.#read(owner, stream, MAX_LINES - lines);
        if (read === undefined) continue;
        reads.push(read);
        lines += read.lines.length;
        bytes += read.bytes;
        if (lines >= MAX_LINES || bytes >= CHUNK_BYTES) return { reads, hasMore: true };
      }
    }
    // A job whose reads are slow and find nothing waits for the next poll, unless that never comes.
    const goesOn = isCutShort && (lines > 0 || this.#finishing.signal.aborted);
    return { reads, hasMore: goesOn || reads.some(({ hasMore }) => hasMore) };
  }

  /** The streams of each job. Among jobs, and within each, the one that has waited longest comes first. */
  #listJobs(): readonly (readonly Waiting[])[] {
    const jobs = new Map<string, Waiting[]>();
    for (const owner of this.#deps.allocations.values()) {
      for (const stream of owner.streams) {
        // The launches of a job count as that job.
        const key = `${stream.source.namespace}/${stream.source.jobId.split('/', 1)[0]}`;
        const job = jobs.get(key) ?? [];
        job.push({ owner, stream, turn: this.#turns.get(stream) ?? 0 });
        jobs.set(key, job);
      }
    }
    const sorted = Array.from(jobs.values(), (job) => job.toSorted((a, b) => a.turn - b.turn));
    return sorted.toSorted((a, b) => (a.at(-1)?.turn ?? 0) - (b.at(-1)?.turn ?? 0));
  }

  /** A stream that cannot be read is tried again with the next batch, and does not hold up the others. */
  async #read(owner: AllocationOutput, stream: OutputStream, maxLines: number): Promise<StreamRead | undefined> {
    const { allocations, logger } = this.#deps;
    const { sink } = this.#labels;
    try {
      if (!stream.isDue(sink)) return undefined;
      const read = await owner.queue.run(async () =>
        allocations.get(owner.id) === owner ? stream.read(sink, maxLines) : undefined,
      );
      this.reportGap(stream, 'rotation', read?.lostBytes ?? 0);
      if (read?.isReset === true) this.reportGap(stream, 'rotation', 0, { isCut: true });
      return read;
    } catch (error) {
      const fields = { alloc_id: owner.id, task: stream.source.task, error: errorMessage(error) };
      logger.warn('failed to read task output for a sink', { ...this.#labels, ...fields });
      return undefined;
    }
  }

  async #deliver(reads: readonly StreamRead[]): Promise<void> {
    const { metrics, onCommit } = this.#deps;
    const sink = this.#sink;
    for (const gap of this.#gaps.splice(0)) await this.#call((options) => sink.handleGap?.({ ...gap }, options));
    const lines = reads.flatMap((read) => read.lines);
    if (lines.length > 0) {
      // Each call gets its own copy, because a failed one may have changed it.
      await this.#call((options) =>
        sink.write(
          lines.map((line) => ({ ...line })),
          options,
        ),
      );
      metrics.incrCounter(TASK_LOG_METRICS.delivered, lines.length, this.#labels);
    }
    for (const read of reads) read.commit();
    if (reads.length > 0) await onCommit(lines.length > 0);
  }

  /** Repeats a call with backoff until it succeeds. When the delivery finishes, it makes one more attempt at once. */
  async #call(call: (options: { readonly signal: AbortSignal }) => void | Promise<void>): Promise<void> {
    const { clock, random, logger, metrics } = this.#deps;
    const { name, timeoutMs = DEFAULT_TIMEOUT_MS } = this.#sink;
    const onRetry = (error: unknown, { failures }: { readonly failures: number }): void => {
      logger.faults?.set(this, `task output cannot be delivered to the sink ${name}`);
      logger.warn('task log sink failed', { ...this.#labels, attempt: failures, error: failureText(error) });
      metrics.incrCounter(TASK_LOG_METRICS.failures, 1, this.#labels);
    };
    const attempt = (): Promise<void> =>
      raceDeadline({ clock, timeoutMs, signals: [this.#ending.signal] }, (signal) => call({ signal }));
    try {
      await retry({ clock, random, signal: this.#finishing.signal, backoff: RETRY, onRetry }, attempt).catch(attempt);
    } finally {
      logger.faults?.set(this, undefined);
    }
  }
}
