import type { LabelledRule } from '../language/policy-rules.js';
import { tableOf, type RuleTable } from './rule-table.js';

/** Adds up the grants of all rules that match a name; any matching deny removes them all. Immutable. */
export class AdditiveTable {
  /** For each capability and for `deny`, the rules that list it, so that a check takes two lookups. Built on first use. */
  readonly #tables = new Map<string, RuleTable>();
  readonly #rules: readonly LabelledRule[];

  constructor(rules: readonly LabelledRule[]) {
    this.#rules = rules;
  }

  allows(name: string, capability: string): boolean {
    return this.#lists(name, capability) && !this.#lists(name, 'deny');
  }

  #lists(name: string, word: string): boolean {
    let table = this.#tables.get(word);
    if (table === undefined) {
      table = tableOf(this.#rules.filter(({ capabilities }) => capabilities?.includes(word)));
      this.#tables.set(word, table);
    }
    return table.select(name) !== undefined;
  }
}
