import { Glob } from './glob.js';
import { RadixTree } from './radix-tree.js';

/** Patterns that share a prefix and a suffix. Rank 0 is the pattern with the highest precedence. */
interface Bucket {
  /** The best pattern without middle pieces; those ranked below it never decide. */
  plain: number;
  /** Ranks of the patterns with middle pieces, ascending. */
  readonly ranks: number[];
  /** The same patterns by their longest middle piece, if there are many. */
  byMiddle: RadixTree<number[]> | undefined;
}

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

  /** @param entries - distinct patterns and their values */
  constructor(entries: Iterable<readonly [label: string, value: T]>) {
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
    if (this.isSmall) return this.#values[this.#globs.findIndex((glob) => glob.matches(name))];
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
      .at(glob.suffix, () => ({ plain: Number.POSITIVE_INFINITY, ranks: [], byMiddle: undefined }));
    if (glob.middles.length > 0) bucket.ranks.push(rank);
    else bucket.plain = Math.min(bucket.plain, rank);
    return bucket;
  }

  #middlesOf({ ranks }: Bucket): RadixTree<number[]> {
    const tree = new RadixTree<number[]>();
    for (const rank of ranks) {
      const longest = (this.#globs[rank] as Glob).middles.reduce((a, b) => (b.length > a.length ? b : a));
      tree.at(longest, () => []).push(rank);
    }
    return tree;
  }

  #bestOf(bucket: Bucket, name: string, known: number): number {
    const best = Math.min(known, this.#fits(bucket.plain, name) ? bucket.plain : known);
    if (bucket.byMiddle === undefined) return this.#firstMatch(bucket.ranks, name, best);
    const { prefix, suffix } = this.#globs[bucket.ranks[0] as number] as Glob;
    const end = name.length - suffix.length;
    const lists: number[][] = [];
    for (let from = prefix.length; from < end; from += 1) bucket.byMiddle.collect(name, from, end - from, lists);
    return lists.reduce((found, ranks) => this.#firstMatch(ranks, name, found), best);
  }

  /** Whether a name that has the pattern's prefix and suffix is long enough that they do not overlap. */
  #fits(rank: number, name: string): boolean {
    const glob = this.#globs[rank];
    return glob !== undefined && glob.prefix.length + glob.suffix.length <= name.length;
  }

  /** The first of the ascending ranks that is below `best` and matches, or else `best`. */
  #firstMatch(ranks: readonly number[], name: string, best: number): number {
    for (const rank of ranks) {
      if (rank >= best) break;
      if ((this.#globs[rank] as Glob).matchesBetween(name)) return rank;
    }
    return best;
  }
}
