import { constants, PerformanceObserver, type NodeGCPerformanceDetail } from 'node:perf_hooks';
import { getHeapSpaceStatistics } from 'node:v8';
import { heapLimitBytes } from './heap-limit.js';

const LIVE = 0;
const LIMIT = 1;

/**
 * The size of a thread's heap after its last major collection. At other times the heap includes garbage, which says
 * nothing about the room that is left. Other threads can read it through the shared buffer.
 */
export class LiveHeap {
  /** The heaps of the running worker threads that hold large data. */
  static readonly ofThreads = new Set<LiveHeap>();
  readonly buffer: SharedArrayBuffer;
  readonly #values: Float64Array;

  constructor(buffer: SharedArrayBuffer = new SharedArrayBuffer(2 * Float64Array.BYTES_PER_ELEMENT)) {
    this.buffer = buffer;
    this.#values = new Float64Array(buffer);
  }

  /** 0 before the first major collection. */
  get liveBytes(): number {
    return this.#values[LIVE] ?? 0;
  }

  /** 0 until the thread measures. */
  get limitBytes(): number {
    return this.#values[LIMIT] ?? 0;
  }

  /** Measures the calling thread from now on. Returns a function that stops it. */
  measure(): () => void {
    this.#values[LIMIT] = heapLimitBytes();
    const observer = new PerformanceObserver((list) => {
      if (list.getEntries().some(isMajor)) this.#values[LIVE] = oldGenerationBytes();
    });
    observer.observe({ entryTypes: ['gc'] });
    return () => observer.disconnect();
  }
}

const isMajor = (entry: object): boolean =>
  (entry as { readonly detail?: NodeGCPerformanceDetail }).detail?.kind === constants.NODE_PERFORMANCE_GC_MAJOR;

const oldGenerationBytes = (): number =>
  getHeapSpaceStatistics().reduce(
    (sum, space) => sum + (space.space_name.startsWith('new_') ? 0 : space.space_used_size),
    0,
  );
