import { LRUCache } from '@steppe/values/browser/internal';
import type { LabelledRule } from '../language/policy-rules.js';
import { Glob } from './glob.js';
import { GlobIndex, type Applies } from './glob-index.js';

/** The combined capabilities of all rules for one label. Where `deny` takes precedence, it is the only member. */
export interface TableEntry {
  readonly label: string;
  readonly capabilities: ReadonlySet<string>;
}

/** Maximum number of names whose deciding pattern is cached. */
const MAX_REMEMBERED = 512;
/** Longer names are not cached. */
const MAX_REMEMBERED_LENGTH = 128;
/** An index costs as much as this many searches without one, and rules that are compiled for one request get fewer. */
const UNINDEXED_SEARCHES = 8;
/** More patterns are always indexed, so that no check has to try them all. */
const MAX_UNINDEXED = 256;
/** The cache allocates all of its slots at once, so only a table with this many searches gets one. */
const UNCACHED_SEARCHES = 64;

/** Finds the rule that decides for a name. Immutable except for its index and cache. */
export class RuleTable {
  readonly #exact = new Map<string, TableEntry>();
  readonly #patterns: TableEntry[] = [];
  readonly #applies: Applies | undefined;
  #index: GlobIndex<TableEntry> | undefined;
  #searches = 0;
  /** `false` for names without a pattern. */
  #remembered: LRUCache<string, TableEntry | false> | undefined;
  /** All rules, including patterns. */
  readonly entries: readonly TableEntry[];

  /** @param applies - lets patterns have exceptions; its answers are cached */
  constructor(entries: Iterable<TableEntry>, applies?: Applies) {
    this.#applies = applies;
    this.entries = [...entries];
    for (const entry of this.entries) {
      if (Glob.isGlob(entry.label)) this.#patterns.push(entry);
      else this.#exact.set(entry.label, entry);
    }
    if (this.#patterns.length > MAX_UNINDEXED) this.#index = indexOf(this.#patterns, this.#applies);
  }

  /** The rule that decides for a name: the exact one, even if it is empty, or else the most specific pattern. */
  select(name: string): TableEntry | undefined {
    return this.selectExact(name) ?? this.selectGlob(name);
  }

  selectExact(name: string): TableEntry | undefined {
    return this.#exact.get(name);
  }

  selectGlob(name: string): TableEntry | undefined {
    if (this.#searches <= UNCACHED_SEARCHES) this.#searches += 1;
    if (this.#index === undefined && this.#searches <= UNINDEXED_SEARCHES)
      return closestOf(this.#patterns, name, this.#applies);
    this.#index ??= indexOf(this.#patterns, this.#applies);
    if (this.#index.isSmall || this.#searches <= UNCACHED_SEARCHES) return this.#index.find(name);
    this.#remembered ??= new LRUCache({ max: MAX_REMEMBERED });
    const known = this.#remembered.get(name);
    if (known !== undefined) return known === false ? undefined : known;
    const found = this.#index.find(name);
    if (name.length <= MAX_REMEMBERED_LENGTH) this.#remembered.set(name, found ?? false);
    return found;
  }

  allows(name: string, capability: string): boolean {
    return this.select(name)?.capabilities.has(capability) === true;
  }

  /** Whether a name has any right at all. */
  allowsAnything(name: string): boolean {
    return isUsable(this.select(name));
  }
}

const indexOf = (patterns: readonly TableEntry[], applies: Applies | undefined): GlobIndex<TableEntry> =>
  new GlobIndex(
    patterns.map((entry) => [entry.label, entry]),
    applies,
  );

/** Finds what an index would, by trying every pattern. */
function closestOf(
  patterns: readonly TableEntry[],
  name: string,
  applies: Applies | undefined,
): TableEntry | undefined {
  let best: { readonly glob: Glob; readonly entry: TableEntry } | undefined;
  for (const entry of patterns) {
    const glob = new Glob(entry.label);
    if (!glob.matches(name) || applies?.(entry.label, name) === false) continue;
    if (best === undefined || Glob.compare(glob, best.glob) < 0) best = { glob, entry };
  }
  return best?.entry;
}

/** Whether a rule grants anything. */
export function isUsable(entry: TableEntry | undefined): boolean {
  return entry !== undefined && entry.capabilities.size > 0 && !entry.capabilities.has('deny');
}

/** A trie of lists of capabilities. */
interface SharedSets {
  set: ReadonlySet<string> | undefined;
  longer: Map<string, SharedSets> | undefined;
}

/** Collects the capabilities of each label from any number of rules, in any order. */
export class TableBuilder {
  readonly #entries = new Map<string, TableEntry>();
  /** Labels with equal lists of capabilities share a set. */
  readonly #shared: SharedSets = { set: undefined, longer: undefined };
  readonly #denyWins: boolean;

  /** @param denyWins - whether a `deny` removes all other capabilities of its label */
  constructor({ denyWins }: { readonly denyWins: boolean }) {
    this.#denyWins = denyWins;
  }

  add(label: string, capabilities: readonly string[] = NOTHING): void {
    const known = this.#entries.get(label)?.capabilities;
    const merged = known === undefined ? this.#ensureSet(capabilities) : union(known, capabilities, this.#denyWins);
    this.#entries.set(label, { label, capabilities: merged });
  }

  build(applies?: Applies): RuleTable {
    return new RuleTable(this.#entries.values(), applies);
  }

  #ensureSet(capabilities: readonly string[]): ReadonlySet<string> {
    let node = this.#shared;
    for (const word of capabilities) {
      node.longer ??= new Map();
      let next = node.longer.get(word);
      if (next === undefined) node.longer.set(word, (next = { set: undefined, longer: undefined }));
      node = next;
    }
    node.set ??= union(new Set(), capabilities, this.#denyWins);
    return node.set;
  }
}

/** Merges rules in any order: capabilities for the same label add up, and a `deny` removes all others. */
export function tableOf(rules: readonly Pick<LabelledRule, 'name' | 'capabilities'>[], applies?: Applies): RuleTable {
  const builder = new TableBuilder({ denyWins: true });
  for (const { name, capabilities } of rules) builder.add(name, capabilities);
  return builder.build(applies);
}

const NOTHING: readonly string[] = [];
const DENIED: ReadonlySet<string> = new Set(['deny']);

/** Adds words to a set. If `denyWins`, a `deny` removes all others, including those added later. */
export function union(set: ReadonlySet<string>, words: readonly string[], denyWins: boolean): ReadonlySet<string> {
  if (denyWins && (set.has('deny') || words.includes('deny'))) return DENIED;
  return words.every((word) => set.has(word)) ? set : new Set([...set, ...words]);
}
