import { Glob } from './glob.js';
import { RadixTree } from './radix-tree.js';

/** Patterns that share a prefix and a suffix. Rank 0 is the pattern with the highest precedence. */
interface Bucket {
  /** Ranks of the patterns without middle pieces, ascending. */
  readonly plain: number[];
  /** Ranks of the patterns with middle pieces, ascending. */
  readonly ranks: number[];
  /** The same patterns by their rarest middle piece, if there are many. */
  byMiddle: RadixTree<number[]> | undefined;
}

/** Tells whether a pattern counts for a name that it matches. */
export type Applies = (label: string, name: string) => boolean;

/** Up to this many patterns are tried one by one, best first; more are looked up by their pieces. */
const FEW = 8;

/**
 * Finds the pattern that decides for a name: the match with the most literal bytes, and among equals the last in byte
 * order. The cost depends on the length of the name, not on the number of patterns.
 */
export class GlobIndex<T> {
  readonly #globs: readonly Glob[];
  readonly #values: readonly T[];
  readonly #byPrefix = new RadixTree<RadixTree<Bucket>>();
  readonly #applies: Applies | undefined;

  /** @param entries - distinct patterns and their values */
  constructor(entries: Iterable<readonly [label: string, value: T]>, applies?: Applies) {
    this.#applies = applies;
    const ranked = Array.from(entries, ([label, value]) => ({ glob: new Glob(label), value })).sort((a, b) =>
      Glob.compare(a.glob, b.glob),
    );
    this.#globs = ranked.map(({ glob }) => glob);
    this.#values = ranked.map(({ value }) => value);
    if (this.isSmall) return;
    const buckets = new Set(this.#globs.map((glob, rank) => this.#insert(glob, rank)));
    for (const bucket of buckets) {
      if (bucket.ranks.length > FEW) bucket.byMiddle = this.#middlesOf(bucket);
    }
  }

  /** Whether there are so few patterns that a lookup costs no more than a cache. */
  get isSmall(): boolean {
    return this.#globs.length <= FEW;
  }

  find(name: string): T | undefined {
    if (this.isSmall)
      return this.#values[this.#globs.findIndex((glob) => glob.matches(name) && this.#counts(glob, name))];
    const prefixes: RadixTree<Bucket>[] = [];
    this.#byPrefix.collect(name, 0, name.length, prefixes);
    const buckets: Bucket[] = [];
    for (const bySuffix of prefixes) bySuffix.collect(name, name.length - 1, name.length, buckets);
    let best = Number.POSITIVE_INFINITY;
    for (let n = buckets.length - 1; n >= 0; n -= 1) best = this.#bestOf(buckets[n] as Bucket, name, best);
    return this.#values[best];
  }

  #insert(glob: Glob, rank: number): Bucket {
    const bucket = this.#byPrefix
      .at(glob.prefix, () => new RadixTree<Bucket>({ isBackward: true }))
      .at(glob.suffix, () => ({ plain: [], ranks: [], byMiddle: undefined }));
    (glob.middles.length > 0 ? bucket.ranks : bucket.plain).push(rank);
    return bucket;
  }

  #middlesOf({ ranks }: Bucket): RadixTree<number[]> {
    const tree = new RadixTree<number[]>();
    const uses = new Map<string, number>();
    for (const piece of ranks.flatMap((rank) => (this.#globs[rank] as Glob).middles))
      uses.set(piece, (uses.get(piece) ?? 0) + 1);
    const compare = (a: string, b: string): number => (uses.get(a) ?? 0) - (uses.get(b) ?? 0) || b.length - a.length;
    for (const rank of ranks) {
      const rarest = (this.#globs[rank] as Glob).middles.reduce((a, b) => (compare(b, a) < 0 ? b : a));
      tree.at(rarest, () => []).push(rank);
    }
    return tree;
  }

  #bestOf(bucket: Bucket, name: string, known: number): number {
    const best = this.#firstMatch(bucket.plain, name, known);
    if (bucket.byMiddle === undefined) return this.#firstMatch(bucket.ranks, name, best);
    const { prefix, suffix } = this.#globs[bucket.ranks[0] as number] as Glob;
    const end = name.length - suffix.length;
    const lists: number[][] = [];
    for (let from = prefix.length; from < end; from += 1) bucket.byMiddle.collect(name, from, end - from, lists);
    return lists.reduce((found, ranks) => this.#firstMatch(ranks, name, found), best);
  }

  #counts({ text }: Glob, name: string): boolean {
    return this.#applies === undefined || this.#applies(text, name);
  }

  /** The first of the ascending ranks that is below `best` and matches, or else `best`. */
  #firstMatch(ranks: readonly number[], name: string, best: number): number {
    for (const rank of ranks) {
      if (rank >= best) break;
      const glob = this.#globs[rank] as Glob;
      if (glob.matchesBetween(name) && this.#counts(glob, name)) return rank;
    }
    return best;
  }
}
