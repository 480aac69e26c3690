import { isSteppeError } from '@steppe/values';
import type { ResourceCheck } from '../decision/checks.js';
import { tableOf } from '../decision/rule-table.js';
import type { ResourceRule } from '../language/resource-rules.js';
import { storedResourceRules } from '../language/stored-resource-rules.js';
import { explanationOf, labelMatter, type Explanation } from './explanation.js';
import { resourceGrant } from './grants.js';

/** A rule with the name of its policy. */
export interface SourcedRule {
  readonly source: string;
  readonly rule: ResourceRule;
}

/** Explains a check of a declared resource. @param sourced - all rules for this resource */
export function explainResource(sourced: readonly SourcedRule[], ask: ResourceCheck): Explanation {
  const { resource, name, capability } = ask;
  const rules = sourced.map(({ rule }) => rule);
  const table = tableOf(rules);
  const label = table.select(name)?.label;
  const isAllowed = capability !== 'deny' && table.allows(name, capability);
  const deciding = sourced.filter(({ rule }) => rule.name === label);
  const cited = deciding.map(({ source, rule: { at, capabilities = [] } }) => ({
    policy: source,
    at,
    block: `${resource.name} ${JSON.stringify(label)}`,
    capabilities,
  }));
  const matter = labelMatter(cited, { operation: capability, missing: capability, grants: [] }, isAllowed);
  const grant = isAllowed || matter.obstacles.length > 0 ? undefined : workingGrant(rules, ask);
  const explanation = explanationOf(matter, isAllowed, grant, grant === undefined || label === name ? [] : cited);
  const problem = deciding.find(({ rule }) => rule.problem !== undefined)?.rule.problem;
  if (problem === undefined) return explanation;
  return { ...explanation, reason: `${explanation.reason}, because an invalid rule denies: ${problem.text}` };
}

/** A rule for exactly this name, unless no label can express it. */
function workingGrant(
  rules: readonly ResourceRule[],
  { resource, name, capability }: ResourceCheck,
): string | undefined {
  // A rule for a name with a star would be a pattern, and grant more than was asked for.
  if (name.includes('*') || capability === 'deny') return undefined;
  const grant = resourceGrant(resource.name, name, capability);
  try {
    return tableOf([...rules, ...storedResourceRules(resource, grant)]).allows(name, capability) ? grant : undefined;
  } catch (error) {
    if (isSteppeError(error, 'HCL_SYNTAX')) return undefined;
    throw error;
  }
}
