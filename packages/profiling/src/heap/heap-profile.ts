import type { Clock } from '@steppe/runtime';
import { SerialQueue } from '@steppe/runtime/internal';
import { formatBytes } from '@steppe/values/internal';
import { setImmediate } from 'node:timers/promises';
import type { ProcessFacts } from '../profiler/process-facts.js';
import type { ProfileContribution, ProfileRequest } from '../profiler/profile-contribution.js';
import type { SourcePositions } from '../stack/source-positions.js';
import type { StackProfile, StackSample } from '../stack/stack-profile.js';
import { textRecords } from '../stack/text-records.js';
import { HEAP_INTERVAL_BYTES, type HeapReading, type HeapSampler } from './heap-sampler.js';
import { heapSamples, type SampledHeap } from './heap-samples.js';
import { snapshotResidueBytes } from './heap-snapshot.js';
import { memoryParts, readThreadHeaps } from './memory-parts.js';

export interface HeapProfileDeps {
  readonly sampler: HeapSampler;
  readonly positions: SourcePositions;
  readonly process: ProcessFacts;
  readonly clock: Clock;
}

/** Go's sampling rate, which {@link HEAP_INTERVAL_BYTES} approximates. */
const PERIOD_BYTES = 524_288;
/** With fewer samples, even the total is uncertain by more than a fifth. */
const FEW_SAMPLES = 25;

const SAMPLE_TYPES = [
  { type: 'alloc_objects', unit: 'count' },
  { type: 'alloc_space', unit: 'bytes' },
  { type: 'inuse_objects', unit: 'count' },
  { type: 'inuse_space', unit: 'bytes' },
] as const;

/**
 * The memory of the process (`heap`, `allocs`): the objects of this thread by their stack, and the rest by its kind. Over a
 * period, `allocs` has all allocations instead.
 */
export class HeapProfile implements ProfileContribution {
  readonly name: 'heap' | 'allocs';
  readonly capture?: ProfileContribution['capture'];
  readonly #deps: HeapProfileDeps;
  readonly #turns = new SerialQueue();
  #threadHeaps: ReturnType<typeof readThreadHeaps> | undefined;

  /** @param name - `allocs` shows allocations first and, as in Go, ignores `gc` */
  constructor(name: 'heap' | 'allocs', deps: HeapProfileDeps) {
    this.name = name;
    this.#deps = deps;
    if (name === 'allocs') this.capture = (durationMs, request) => this.#captureAllocations(durationMs, request);
  }

  async collect({ debug, gc, signal }: ProfileRequest): Promise<StackProfile | string> {
    const { sampler, positions, process, clock } = this.#deps;
    const threadHeaps = await (this.#threadHeaps ??= readThreadHeaps(clock).finally(() => {
      this.#threadHeaps = undefined;
    }));
    const reading = await sampler.read({ collectGarbage: this.name === 'heap' && gc > 0 });
    // Requests that share a reading are encoded in separate turns of the event loop.
    await this.#turns.run(() => setImmediate());
    signal.throwIfAborted();
    const live = heapSamples(reading.profile, HEAP_INTERVAL_BYTES, positions);
    const samples = live.map(({ stack, values }) => ({ stack, values: [...values, ...values] }));
    const usage = process.memoryUsage();
    const parts = memoryParts(usage, totalOf(live, 1), threadHeaps, snapshotResidueBytes());
    const silent = threadHeaps.filter((bytes) => bytes === undefined).length;
    const all = [['sampled heap', totalOf(live, 1)] as const, ...parts];
    const comments = [
      describeHistory(reading),
      describeSamples(reading.profile),
      `resident size ${formatBytes(usage.rss)}: ${all.map(([name, bytes]) => `${name} ${formatBytes(bytes)}`).join(', ')}`,
      ...(silent === 0 ? [] : [`the heaps of ${silent} threads that did not answer count as (native and other)`]),
      ...(this.name === 'allocs' ? ['without a duration, collected objects are not recorded'] : []),
    ];
    // The text format has no way to show bytes whose objects were not counted, except in comments.
    const exact = [...parts, ...Object.entries(usage)].map(([name, bytes]) => `memory ${name}: ${bytes} bytes`);
    if (debug !== 0) return textForm(samples, [...comments, ...exact]);
    const rows = parts.map(([functionName, bytes]) => ({
      stack: [{ functionName, file: '', line: 0 }],
      values: [0, 0, 0, bytes],
    }));
    return this.#profile([...samples, ...rows], comments);
  }

  async #captureAllocations(durationMs: number, { debug, signal }: ProfileRequest): Promise<StackProfile | string> {
    const { sampler, positions, clock } = this.#deps;
    const timeMs = clock.now();
    const sampled = await sampler.captureAllocations(durationMs, signal);
    const samples = heapSamples(sampled, HEAP_INTERVAL_BYTES, positions);
    const comments = [
      'all allocations of the period, including collected objects; V8 does not tell which are still in use',
      describeSamples(sampled),
    ];
    if (debug !== 0) return textForm(samples, comments);
    return { ...this.#profile(samples, comments), sampleTypes: SAMPLE_TYPES.slice(0, 2), timeMs, durationMs };
  }

  #profile(samples: readonly StackSample[], comments: readonly string[]): StackProfile {
    return {
      sampleTypes: SAMPLE_TYPES,
      periodType: { type: 'space', unit: 'bytes' },
      period: PERIOD_BYTES,
      ...(this.name === 'allocs' ? { defaultSampleType: 'alloc_space' } : {}),
      timeMs: this.#deps.clock.now(),
      durationMs: 0,
      comments,
      samples,
    };
  }
}

function describeHistory({ sinceMs, restarted }: HeapReading): string {
  const since = new Date(sinceMs).toISOString();
  return restarted
    ? `heap sampler restarted at ${since} because another inspector client had stopped it: older objects have no stack`
    : `heap sampled since ${since}: older objects have no stack`;
}

const describeSamples = ({ samples: { length } }: SampledHeap): string =>
  `${length < FEW_SAMPLES ? 'few samples: only ' : 'samples: '}${length}, one per 512 KiB; sizes and counts of functions are estimates`;

const totalOf = (samples: readonly StackSample[], type: number): number =>
  samples.reduce((sum, { values }) => sum + (values[type] ?? 0), 0);

/** Nomad: prints twice the sampling rate. */
function textForm(samples: readonly StackSample[], comments: readonly string[]): string {
  const total = (samples[0]?.values ?? SAMPLE_TYPES).map((_, type) => totalOf(samples, type));
  const head = `heap profile: ${heapValues(total)} @ heap/${2 * PERIOD_BYTES}\n`;
  const remarks = comments.map((comment) => `# ${comment}\n`).join('');
  return head + textRecords(samples, ({ values }) => heapValues(values)) + remarks;
}

/** Memory in use, followed by allocated memory in brackets. */
const heapValues = ([allocObjects, allocBytes, objects, bytes]: readonly number[]): string =>
  `${objects ?? '?'}: ${bytes ?? '?'} [${allocObjects}: ${allocBytes}]`;
