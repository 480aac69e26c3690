import type { LabelledRule } from '../language/policy-rules.js';
import { tableOf, type RuleTable } from './rule-table.js';

/** Adds up the grants of all rules that match a name; any matching deny removes them all. Immutable. */
export class AdditiveTable {
  /** For each capability and for `deny`, the rules that list it, so that a check takes two lookups. */
  readonly #tables: ReadonlyMap<string, RuleTable>;

  constructor(rules: readonly LabelledRule[]) {
    const words = new Set(rules.flatMap(({ capabilities = [] }) => capabilities));
    this.#tables = new Map(
      Array.from(words, (word) => [word, tableOf(rules.filter(({ capabilities }) => capabilities?.includes(word)))]),
    );
  }

  allows(name: string, capability: string): boolean {
    return this.#lists(name, capability) && !this.#lists(name, 'deny');
  }

  #lists(name: string, word: string): boolean {
    return this.#tables.get(word)?.select(name) !== undefined;
  }
}
