import { BRANCHES } from './branches.js';
import { FEATURES, generate } from './generate.js';
import { formatHistory, type History } from './history.js';
import { shrink } from './shrink.js';
import { simulate } from './simulate.js';

export interface SeedResult {
  readonly seed: number;
  /** The broken promise, if any. */
  readonly promise: string | undefined;
  readonly detail: string | undefined;
  readonly simulatedMs: number;
  readonly reached: readonly string[];
}

const TRACE_LINES = 60;

export async function runSeed(seed: number): Promise<SeedResult> {
  const history = generate(seed);
  const { violation, simulatedMs, reached } = await simulate(history);
  const features = history.features.map((name) => `feature: ${name}`);
  return {
    seed,
    promise: violation?.promise,
    detail: violation?.message,
    simulatedMs,
    reached: [...features, ...reached],
  };
}

/** How many seeds have reached each feature, step and branch. Features and branches are listed even if none has. */
export class Coverage {
  readonly counts = new Map<string, number>(
    [...FEATURES.map((name) => `feature: ${name}`), ...BRANCHES.map((name) => `branch: ${name}`)].map((key) => [
      key,
      0,
    ]),
  );

  add({ reached }: Pick<SeedResult, 'reached'>): void {
    for (const key of reached) this.counts.set(key, (this.counts.get(key) ?? 0) + 1);
  }
}

/** Shrinks the history of a failed seed, and reports it with the last events. */
export async function explainFailure({
  seed,
  promise,
}: Pick<SeedResult, 'seed' | 'promise'>): Promise<{ readonly history: History; readonly report: string }> {
  const history = await shrink(
    generate(seed),
    async (smaller) => (await simulate(smaller)).violation?.promise === promise,
  );
  const { violation, trace } = await simulate(history, { isTraced: true });
  const lines = [
    `Seed ${seed} breaks a promise: ${violation?.message}`,
    '',
    formatHistory(history),
    ...trace.slice(-TRACE_LINES),
  ];
  return { history, report: lines.join('\n') };
}
