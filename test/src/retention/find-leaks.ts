import { countDescriptors, takeCensus, type ProbedProcess } from './probed-program.js';

/** A leak retains at least one object per repetition. Half of that leaves room for noise. */
const MIN_GROWTH = 0.5;
/** Enough for small caches to fill, and for whatever an agent keeps for a minute to expire. */
const MAX_ROUNDS = 12;

/**
 * Finds what grows in each of several consecutive rounds of work. Ends as soon as every kind of object has had one round
 * without growth, so a healthy program needs few rounds.
 * @param repeat - performs the work at least that many times
 * @returns a line for each growing kind, with its retainer path
 */
export async function findLeaks(
  programs: readonly ProbedProcess[],
  repetitions: number,
  repeat: (times: number) => Promise<unknown>,
): Promise<readonly string[]> {
  let watches = programs.map((program) => new GrowthWatch(program, repetitions));
  for (let round = 0; round < MAX_ROUNDS && watches.length > 0; round += 1) {
    await repeat(repetitions);
    await Promise.all(watches.map((watch) => watch.measure()));
    watches = watches.filter((watch) => !watch.isCleared);
  }
  return watches.flatMap((watch) => watch.report());
}

/**
 * Counts only objects that have survived a whole round, which leaves out work in progress. The first round warms the
 * program up, and the second gives the baseline.
 */
class GrowthWatch {
  readonly #program: ProbedProcess;
  readonly #repetitions: number;
  readonly #newestIds: number[] = [];
  readonly #counts: ReadonlyMap<string, number>[] = [];
  #retainerOf: ((kind: string) => string) | undefined;

  constructor(program: ProbedProcess, repetitions: number) {
    this.#program = program;
    this.#repetitions = repetitions;
  }

  get isCleared(): boolean {
    return this.#counts.length > 1 && this.#growing().length === 0;
  }

  async measure(): Promise<void> {
    const descriptors = countDescriptors(this.#program);
    const census = await takeCensus(this.#program);
    const [warmId = 0] = this.#newestIds;
    const previousId = this.#newestIds.at(-1);
    this.#newestIds.push(census.newestId);
    if (previousId === undefined) return;
    this.#counts.push(census.count(previousId).set('descriptors', descriptors));
    this.#retainerOf = (kind) => census.retainerOf(kind, warmId, previousId);
  }

  report(): readonly string[] {
    return this.#growing().map((kind) => {
      const path = this.#retainerOf?.(kind);
      const growth = `${this.#growthOf(kind).join(', ')} in rounds of ${this.#repetitions}`;
      return `${this.#program.name}: ${kind} grew by ${growth}${path ? `, held by ${path}` : ''}`;
    });
  }

  #growing(): readonly string[] {
    const kinds = [...(this.#counts.at(-1)?.keys() ?? [])];
    return kinds.filter((kind) => Math.min(...this.#growthOf(kind)) >= MIN_GROWTH * this.#repetitions);
  }

  #growthOf(kind: string): readonly number[] {
    const counts = this.#counts.map((each) => each.get(kind) ?? 0);
    return counts.slice(1).map((count, i) => count - (counts[i] ?? 0));
  }
}
