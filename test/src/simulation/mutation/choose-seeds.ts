export interface Candidate {
  readonly seed: number;
  readonly commits: number;
  /** The branches that it reaches, and the faults that would change a value in it. */
  readonly covers: readonly (string | number)[];
}

/** The start and the end of a run take as long as this many commits. */
const OVERHEAD = 150;

/** Repeatedly takes the seed that adds the most for its cost. What is covered already counts half as much each time. */
export function chooseSeeds(candidates: readonly Candidate[], maxCommits: number): readonly number[] {
  const weights = new Map<string | number, number>();
  const weightOf = (item: string | number): number => weights.get(item) ?? (typeof item === 'string' ? 10 : 1);
  const valueOf = ({ covers, commits }: Candidate): number =>
    covers.reduce<number>((sum, item) => sum + weightOf(item), 0) / (commits + OVERHEAD);
  const left = new Set(candidates);
  const chosen: number[] = [];
  for (let spent = 0; spent < maxCommits && left.size > 0; ) {
    const { best } = [...left]
      .map((each) => ({ best: each, value: valueOf(each) }))
      .reduce((a, b) => (b.value > a.value ? b : a));
    for (const item of best.covers) weights.set(item, weightOf(item) / 2);
    left.delete(best);
    chosen.push(best.seed);
    spent += best.commits + OVERHEAD;
  }
  return chosen.toSorted((a, b) => a - b);
}
