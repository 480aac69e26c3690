// Runs inside of tasks. It only drives V8's samplers: the node converts their data, outside of the task's limits.
import type { HeapProfiler } from 'node:inspector';
import type { Session } from 'node:inspector/promises';
import type { Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import type { CaptureRecord, CaptureRequest } from './protocol.js';
import { readSourceMaps } from './source-map-parts.js';
import { collectGarbage, readHeap } from './task-heap.js';

interface CaptureDeps {
  readonly socket: Socket;
  readonly root: string;
  /** Keeps the supervisor from killing the task if the current turn of the event loop takes long. */
  readonly extendHeartbeat: () => void;
}

const MIB = 1_048_576;
/** Memory for the inspector itself. */
const RESERVE_BYTES = 8 * MIB;
/** Peak memory for exporting CPU samples if all their stacks are deep and distinct. */
const CPU_BYTES_PER_MS = 100_000;
/** The same for one heap sample. */
const BYTES_PER_HEAP_SAMPLE = 400_000;
const LONGEST_SLICE_MS = 5_000;
const CHECK_MS = 100;
/** With the source maps, this stays below the size that the agent accepts. */
const MAX_SAMPLE_BYTES = 64 * MIB;

/** Writes the records of one capture to the socket. It stops when the agent hangs up. */
export async function captureProfile(request: CaptureRequest, deps: CaptureDeps): Promise<void> {
  try {
    deps.extendHeartbeat();
    await new Capture(request, deps).run();
  } catch (error) {
    await send(deps.socket, { type: 'error', message: error instanceof Error ? error.message : String(error) });
  }
}

class Capture {
  readonly #request: CaptureRequest;
  readonly #deps: CaptureDeps;
  readonly #closed = new AbortController();
  readonly #scripts = new Set<string>();
  readonly #rssBefore = process.memoryUsage.rss();
  readonly #heapBefore = readHeap().used_heap_size;

  constructor(request: CaptureRequest, deps: CaptureDeps) {
    this.#request = request;
    this.#deps = deps;
    deps.socket.once('close', () => this.#closed.abort());
  }

  async run(): Promise<void> {
    const { socket, root } = this.#deps;
    // The profiler indexes all compiled code, and each capture runs a full garbage collection.
    const missing = RESERVE_BYTES + readHeap().total_heap_size_executable + this.#heapBefore / 20 - this.#spareBytes();
    if (missing > 0) {
      throw new Error(`it is too close to its memory limit: a capture needs ${Math.ceil(missing / MIB)} MiB more`);
    }
    const inspector = await import('node:inspector/promises');
    this.#deps.extendHeartbeat();
    const session = new inspector.Session();
    session.connect();
    const sampling =
      this.#request.kind === 'cpu' ? this.#sampleCpu(session, inspector.console) : this.#sampleHeap(session);
    const durationMs = await sampling.finally(() => session.disconnect());
    for (const part of readSourceMaps(this.#scripts)) {
      await send(socket, part);
      // A write may finish without a turn of the event loop.
      await this.#sleep(0);
    }
    await send(socket, { type: 'end', durationMs, root });
  }

  /**
   * Sends the samples in slices, so that memory does not grow with the duration. Profiles of the console can overlap,
   * which keeps V8 from indexing the code again for each slice.
   */
  async #sampleCpu(session: Session, profiles: Pick<Console, 'profile' | 'profileEnd'>): Promise<number> {
    const { socket } = this.#deps;
    let slice = 0;
    const titleOf = (number: number): string => `steppe-${number}`;
    session.on('Profiler.consoleProfileFinished', ({ params: { title, profile } }) => {
      if (title !== titleOf(slice)) return;
      for (const { callFrame } of profile.nodes) this.#scripts.add(callFrame.url);
      void send(socket, { type: 'cpu', nodes: profile.nodes });
    });
    await session.post('Profiler.enable');
    await session.post('Profiler.setSamplingInterval', { interval: this.#request.interval });
    // V8 does not index loops that it has optimized by on-stack replacement, and gives their time to the caller.
    // A collection discards that code, and the profiler sees it being compiled again.
    collectGarbage();
    profiles.profile(titleOf(slice));
    let sliceStartMs = 0;
    const durationMs = await this.#wait((elapsedMs) => {
      if (elapsedMs - sliceStartMs < Math.min(LONGEST_SLICE_MS, this.#spareBytes() / CPU_BYTES_PER_MS)) return true;
      profiles.profile(titleOf(slice + 1));
      profiles.profileEnd(titleOf(slice));
      slice += 1;
      sliceStartMs = elapsedMs;
      return socket.bytesWritten < MAX_SAMPLE_BYTES;
    });
    profiles.profileEnd(titleOf(slice));
    return durationMs;
  }

  async #sampleHeap(session: Session): Promise<number> {
    const { socket } = this.#deps;
    // The samples must fit into the spare memory even if the heap grows, and all its objects are replaced.
    const leastInterval = (heapBytes: number): number => (heapBytes * BYTES_PER_HEAP_SAMPLE) / this.#spareBytes();
    const interval = Math.ceil(Math.max(this.#request.interval, leastInterval(2 * this.#heapBefore + 32 * MIB)));
    await session.post('HeapProfiler.startSampling', { samplingInterval: interval });
    const durationMs = await this.#wait(() => leastInterval(readHeap().used_heap_size) < interval);
    const { profile } = await session.post('HeapProfiler.stopSampling');
    const addScripts = ({ callFrame, children }: HeapProfiler.SamplingHeapProfileNode): void => {
      this.#scripts.add(callFrame.url);
      for (const child of children) addScripts(child);
    };
    addScripts(profile.head);
    void send(socket, { type: 'heap', profile, interval });
    return durationMs;
  }

  /** Waits for the duration, or until memory runs short or `mayContinue` refuses. @returns the time that has passed */
  async #wait(mayContinue: (elapsedMs: number) => boolean): Promise<number> {
    const start = process.uptime();
    for (let elapsedMs = 0; ; ) {
      await this.#sleep(Math.min(CHECK_MS, this.#request.durationMs - elapsedMs));
      elapsedMs = (process.uptime() - start) * 1_000;
      const isOver = elapsedMs >= this.#request.durationMs || this.#spareBytes() < RESERVE_BYTES;
      if (isOver || !mayContinue(elapsedMs)) return elapsedMs;
    }
  }

  /** The work that follows may block for longer than the heartbeat. */
  #sleep(ms: number): Promise<void> {
    return delay(ms, undefined, { ref: false, signal: this.#closed.signal }).finally(this.#deps.extendHeartbeat);
  }

  #spareBytes(): number {
    const { spareBytes = Number.POSITIVE_INFINITY } = this.#request;
    return Math.min(spareBytes - (process.memoryUsage.rss() - this.#rssBefore), readHeap().total_available_size);
  }
}

/** Resolves when the record has been written, or the socket has failed. */
const send = (socket: Socket, record: CaptureRecord): Promise<unknown> =>
  new Promise((resolve) => {
    socket.write(`${JSON.stringify(record)}\n`, resolve);
  });
