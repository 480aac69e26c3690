import { fields, type Infer } from '@steppe/domain/schema/internal';
import type { JobAdmission, PlacementRule } from '@steppe/extension';
import type { Clock, Logger, Phase, Startable } from '@steppe/runtime';
import { Duty } from '@steppe/runtime/internal';
import { defineTable, type Leadership, type RowIndexes, type StateStore } from '@steppe/state';
import { checkedJsonCodec } from '@steppe/state/internal';
import { goQuote } from '@steppe/values';
import { reservedName } from '@steppe/values/internal';
import * as v from 'valibot';

const RULE_ROW = fields({
  name: v.string(),
  /** Whether the rule filters nodes, in which case schedulers need it too. */
  isFilter: v.boolean(),
});
interface RuleRow extends Infer<typeof RULE_ROW>, RowIndexes {}

export const REGION_RULES = defineTable<RuleRow>({
  name: reservedName('rules'),
  isBuiltIn: true,
  key: ({ name }) => name,
  codec: checkedJsonCodec(RULE_ROW, ['name']),
  placeholder: ({ key }) => ({ name: key, isFilter: false }),
});

interface RegionRulesDeps {
  readonly admissions: readonly JobAdmission[];
  readonly placements: readonly PlacementRule[];
  readonly state: StateStore;
  readonly leadership: Leadership;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Records the admission rules and placement filters that any leader has had, so that no server skips one unnoticed. */
export class RegionRules implements Startable {
  readonly name = 'region-rules';
  readonly phase: Phase = 'work';
  readonly #state: StateStore;
  /** Maps the name of each of this server's rules to whether it filters nodes. */
  readonly #own: Map<string, boolean>;
  readonly #duty: Duty;
  #unlisten: (() => void) | undefined;

  constructor({ admissions, placements, state, leadership, ...deps }: RegionRulesDeps) {
    this.#state = state;
    this.#own = new Map(admissions.map(({ name }) => [name, false]));
    for (const rule of placements) if (rule.isFeasible !== undefined) this.#own.set(rule.name, true);
    // The rules are recorded only once in each term. An operator can therefore retire a rule before removing it from
    // the leader, and no job is refused in between.
    this.#duty = new Duty(
      { task: 'record the rules of extensions', whileLeading: leadership, round: () => this.#record() },
      deps,
    );
  }

  async start(): Promise<void> {
    if (this.#own.size === 0) return;
    // A restored snapshot may be older than a rule.
    this.#unlisten = this.#state.onDidCommit((commit) => commit === undefined && this.#duty.wake());
    this.#duty.start();
  }

  stop(): Promise<void> {
    this.#unlisten?.();
    return this.#duty.stop();
  }

  /** The region's rules that this server lacks. */
  missing(): readonly RuleRow[] {
    const rows = this.#state.snapshot().rows(REGION_RULES);
    return rows.filter(({ name, isFilter }) => (isFilter ? this.#own.get(name) !== true : !this.#own.has(name)));
  }

  /** @returns whether the region had the rule */
  async retire(name: string): Promise<boolean> {
    return (await this.#state.transact((tx) => tx.delete(REGION_RULES, name))).value;
  }

  async #record(): Promise<void> {
    await this.#state.transact((tx) => {
      for (const [name, isFilter] of this.#own) {
        const known = tx.get(REGION_RULES, name);
        if (known === undefined || (isFilter && !known.isFilter)) tx.put(REGION_RULES, { name, isFilter });
      }
    });
  }
}

/** Explains why a server that lacks a rule starts no work, and names the remedy. */
export const describeMissingRule = ({ name }: RuleRow): string =>
  `this server lacks the region's rule ${goQuote(name)}: load its extension on every server, or retire the rule with \`steppe operator api -X DELETE /v1/steppe/rule/${name}\``;
