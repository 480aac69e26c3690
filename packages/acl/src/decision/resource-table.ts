import { groupBy } from '@steppe/values/browser/internal';
import { isDeny, type ResourceRule } from '../language/resource-rules.js';
import { tableOf, type RuleTable } from './rule-table.js';

/** Decides the checks of one declared resource, for `createAcl` and for the extensions of an agent. Immutable. */
export interface ResourceTable {
  allows(name: string, capability: string): boolean;
}

/** @param isAdditive - whether all rules that apply to a name count, and not only those of its most specific label */
export function resourceTable(rules: readonly ResourceRule[], isAdditive: boolean): ResourceTable {
  // Without exceptions, the rules of a label can be merged, and a check takes one lookup.
  if (!isAdditive && rules.every(({ exceptNames, spared }) => exceptNames === undefined && spared === undefined))
    return tableOf(rules);
  const deciders = new Map<string, (name: string) => boolean>();
  return {
    allows(name, capability) {
      let decide = deciders.get(capability);
      if (decide === undefined) deciders.set(capability, (decide = deciderOf(rules, capability, isAdditive)));
      return decide(name);
    },
  };
}

function deciderOf(all: readonly ResourceRule[], capability: string, isAdditive: boolean): (name: string) => boolean {
  const rules = all.filter(({ spared }) => spared?.includes(capability) !== true);
  const granting = labelsOf(rules.filter((rule) => !isDeny(rule) && rule.capabilities?.includes(capability)));
  const denying = labelsOf(rules.filter(isDeny));
  if (isAdditive) return (name) => granting.select(name) !== undefined && denying.select(name) === undefined;
  const deciding = labelsOf(rules);
  return (name) => {
    const label = granting.select(name)?.label;
    return label !== undefined && label === deciding.select(name)?.label && label !== denying.select(name)?.label;
  };
}

/** A table that selects the most specific label with a rule that applies to a name. Its merged capabilities ignore exceptions. */
export function labelsOf(rules: readonly ResourceRule[], isExcepted: typeof excepts = excepts): RuleTable {
  const byLabel = groupBy(rules, ({ name }) => name);
  return tableOf(rules, (label, name) => byLabel.get(label)?.some((rule) => !isExcepted(rule, name)) === true);
}

const EXCEPTIONS = new WeakMap<ResourceRule, RuleTable>();

/** Whether the `except_names` of a rule match a name. Given a pattern, it tells whether one of them matches all of its names. */
export function excepts(rule: ResourceRule, name: string): boolean {
  if (rule.exceptNames === undefined) return false;
  let table = EXCEPTIONS.get(rule);
  if (table === undefined)
    EXCEPTIONS.set(
      rule,
      (table = tableOf(rule.exceptNames.map((label) => ({ name: label, capabilities: undefined })))),
    );
  return table.select(name) !== undefined;
}
