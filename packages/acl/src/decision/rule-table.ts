import { LRUCache } from '@steppe/values/browser/internal';
import type { LabelledRule } from '../language/policy-rules.js';
import { Glob } from './glob.js';
import { GlobIndex } from './glob-index.js';

/** The combined capabilities of all rules for one label. Where `deny` takes precedence, it is the only member. */
export interface TableEntry {
  readonly label: string;
  readonly capabilities: ReadonlySet<string>;
}

/** Maximum number of names whose deciding pattern is cached. */
const MAX_REMEMBERED = 512;
/** Longer names are not cached. */
const MAX_REMEMBERED_LENGTH = 128;

/** Finds the rule that decides for a name. Immutable except for an internal cache. */
export class RuleTable {
  readonly #exact: ReadonlyMap<string, TableEntry>;
  readonly #globs: GlobIndex<TableEntry>;
  /** `false` for names without a pattern. Created on first use, because most tables are small. */
  #remembered: LRUCache<string, TableEntry | false> | undefined;
  /** All rules, including patterns. */
  readonly entries: readonly TableEntry[];

  constructor(entries: Iterable<TableEntry>) {
    this.entries = [...entries];
    const globs = this.entries.filter(({ label }) => Glob.isGlob(label));
    this.#exact = new Map(this.entries.filter(({ label }) => !Glob.isGlob(label)).map((entry) => [entry.label, entry]));
    this.#globs = new GlobIndex(globs.map((entry) => [entry.label, entry]));
  }

  /** The rule that decides for a name: the exact one, even if it is empty, or else the most specific pattern. */
  select(name: string): TableEntry | undefined {
    return this.selectExact(name) ?? this.selectGlob(name);
  }

  selectExact(name: string): TableEntry | undefined {
    return this.#exact.get(name);
  }

  selectGlob(name: string): TableEntry | undefined {
    if (this.#globs.isSmall) return this.#globs.find(name);
    this.#remembered ??= new LRUCache({ max: MAX_REMEMBERED });
    const known = this.#remembered.get(name);
    if (known !== undefined) return known === false ? undefined : known;
    const found = this.#globs.find(name);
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

/** Whether a rule grants anything. */
export function isUsable(entry: TableEntry | undefined): boolean {
  return entry !== undefined && entry.capabilities.size > 0 && !entry.capabilities.has('deny');
}

/** Collects the capabilities of each label from any number of rules, in any order. */
export class TableBuilder {
  /** Labels whose rules share a capability list also share a set; the others have their own, so that it can be extended. */
  readonly #sets = new Map<string, ReadonlySet<string>>();
  readonly #shared = new Map<readonly string[], ReadonlySet<string>>();
  readonly #denyWins: boolean;

  /** @param denyWins - whether a `deny` removes all other capabilities of its label */
  constructor({ denyWins }: { readonly denyWins: boolean }) {
    this.#denyWins = denyWins;
  }

  add(label: string, capabilities: readonly string[] = NOTHING): void {
    const known = this.#sets.get(label);
    this.#sets.set(
      label,
      known === undefined ? this.#ensureSet(capabilities) : union(known, capabilities, this.#denyWins),
    );
  }

  build(): RuleTable {
    return new RuleTable(Array.from(this.#sets, ([label, capabilities]) => ({ label, capabilities })));
  }

  #ensureSet(capabilities: readonly string[]): ReadonlySet<string> {
    let set = this.#shared.get(capabilities);
    if (set === undefined) this.#shared.set(capabilities, (set = union(new Set(), capabilities, this.#denyWins)));
    return set;
  }
}

/** Merges rules in any order: capabilities for the same label add up, and a `deny` removes all others. */
export function tableOf(rules: readonly LabelledRule[]): RuleTable {
  const builder = new TableBuilder({ denyWins: true });
  for (const { name, capabilities } of rules) builder.add(name, capabilities);
  return builder.build();
}

const NOTHING: readonly string[] = [];
const DENIED: ReadonlySet<string> = new Set(['deny']);

/** Adds words to a set. If `denyWins`, a `deny` removes all others, including those added later. */
export function union(set: ReadonlySet<string>, words: readonly string[], denyWins: boolean): ReadonlySet<string> {
  if (denyWins && (set.has('deny') || words.includes('deny'))) return DENIED;
  return words.every((word) => set.has(word)) ? set : new Set([...set, ...words]);
}
