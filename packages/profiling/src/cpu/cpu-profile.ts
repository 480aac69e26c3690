import type { SourcePositions } from '../stack/source-positions.js';
import type { StackProfile } from '../stack/stack-profile.js';
import type { ThreadCpuProfile } from './cpu-capture.js';
import { cpuSamples } from './cpu-samples.js';

/** The sampling interval. A hundred samples per second is Go's rate and causes almost no overhead. */
export const CPU_INTERVAL_MS = 10;

const COMMENT =
  'cpu is the sampled time of JavaScript threads: it includes blocking system calls, but no work outside these threads ' +
  '(file system, DNS, cryptography, garbage collection helpers). Callers show the first line of their function.';

export interface CpuProfileFacts {
  /** Start of the capture in Unix milliseconds. */
  readonly timeMs: number;
  readonly durationMs: number;
  /** The sampling interval. */
  readonly intervalMs: number;
}

/** The CPU profile of all threads in the format of Go: samples and nanoseconds, with the label `thread`. */
export function cpuProfile(
  threads: readonly ThreadCpuProfile[],
  positions: SourcePositions,
  { timeMs, durationMs, intervalMs }: CpuProfileFacts,
): StackProfile {
  const period = intervalMs * 1_000_000;
  return {
    sampleTypes: [
      { type: 'samples', unit: 'count' },
      { type: 'cpu', unit: 'nanoseconds' },
    ],
    periodType: { type: 'cpu', unit: 'nanoseconds' },
    period,
    timeMs,
    durationMs,
    comments: [COMMENT],
    samples: threads.flatMap((thread) => cpuSamples(thread, positions, (hits) => [hits, hits * period])),
  };
}
