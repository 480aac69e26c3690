import { loadSourceMaps, type SourcePositions } from '../stack/source-positions.js';
import type { StackProfile, StackSample } from '../stack/stack-profile.js';
import type { CpuCapture, ThreadCpuProfile } from './cpu-capture.js';
import { cpuSamples } from './cpu-samples.js';

/** The sampling interval. A hundred samples per second is Go's rate and causes almost no overhead. */
export const CPU_INTERVAL_MS = 10;

const COMMENT =
  'this is the sampled time of JavaScript threads: it includes blocking system calls, but no work outside these threads ' +
  '(file system, DNS, cryptography, garbage collection helpers). Callers show the first line of their function, and ' +
  'may include a function that V8 has inlined, or a loop that it compiled before the capture.';

/** With fewer samples than this, chance moves the share of a function by more than ten points. */
const FEW_SAMPLES = 50;

export interface CpuProfileFacts {
  /** Start of the capture in Unix milliseconds. */
  readonly timeMs: number;
  readonly durationMs: number;
  /** The sampling interval. */
  readonly intervalMs: number;
  /** The workers whose samples are lost. */
  readonly missed?: readonly string[];
}

/** The CPU profile of all threads in the format of Go: samples and nanoseconds, with the label `thread`. */
export function cpuProfile(
  threads: readonly ThreadCpuProfile[],
  positions: SourcePositions,
  { timeMs, durationMs, intervalMs, missed = [] }: CpuProfileFacts,
): StackProfile {
  const period = intervalMs * 1_000_000;
  const samples = threads.flatMap((thread) => cpuSamples(thread, positions, (hits) => [hits, hits * period]));
  return {
    sampleTypes: [
      { type: 'samples', unit: 'count' },
      { type: 'cpu', unit: 'nanoseconds' },
    ],
    periodType: { type: 'cpu', unit: 'nanoseconds' },
    period,
    timeMs,
    durationMs,
    comments: cpuComments(samples, missed),
    samples,
  };
}

/** The limits of a CPU profile: first those that this one has, then those that all have. */
export function cpuComments(samples: readonly StackSample[], missed: readonly string[]): string[] {
  const count = samples.reduce((sum, { values: [hits = 0] }) => sum + hits, 0);
  const few = `few samples: JavaScript ran in only ${count}, so the shares are unreliable. Profile for longer, or under load.`;
  const names = [...missed.slice(0, 3), ...(missed.length > 3 ? [`${missed.length - 3} more`] : [])].join(', ');
  const lost = `not recorded: threads that have exited or did not answer (${names})`;
  return [...(count < FEW_SAMPLES ? [few] : []), ...(missed.length > 0 ? [lost] : []), COMMENT];
}

export const loadCpuMaps = ({ threads }: CpuCapture): Promise<void> =>
  loadSourceMaps(threads.flatMap(({ profile }) => profile.nodes.map(({ callFrame }) => callFrame)));
