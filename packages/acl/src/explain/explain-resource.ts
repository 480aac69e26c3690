import { isSteppeError } from '@steppe/values/browser/internal';
import { parseHcl1 } from '@steppe/hcl/browser/internal';
import { Glob } from '../decision/glob.js';
import { tableOf } from '../decision/rule-table.js';
import type { AclResource } from '../language/resource.js';
import { resourceRules, type ResourceRule } from '../language/resource-rules.js';
import { explanationOf, labelMatter, type CitedRule, type Explanation } from './explanation.js';
import { resourceGrant } from './grants.js';

/** A rule with the name of its policy. */
export interface SourcedRule {
  readonly source: string;
  readonly rule: ResourceRule;
}

interface Ask {
  readonly resource: AclResource;
  readonly name: string;
  readonly capability: string;
}

/** Explains a check of a declared resource. @param sourced - all rules for this resource */
export function explainResource(sourced: readonly SourcedRule[], ask: Ask): Explanation {
  const { resource, name, capability } = ask;
  const rules = sourced.map(({ rule }) => rule);
  const table = tableOf(rules);
  const label = table.select(name)?.label;
  const isAllowed = capability !== 'deny' && table.allows(name, capability);
  const deciding = sourced.filter(({ rule }) => rule.name === label);
  const cited = cite(resource, deciding);
  const matter = labelMatter(cited, { operation: capability, missing: capability, grants: [] }, isAllowed);
  const grant = isAllowed || matter.obstacles.length > 0 ? undefined : workingGrant(rules, ask);
  const explanation = explanationOf(matter, isAllowed, grant, grant === undefined || label === name ? [] : cited);
  return withProblem(explanation, deciding);
}

/** Like {@link explainResource} for additive grants, where all matching rules decide and none hides another. */
export function explainAdditive(sourced: readonly SourcedRule[], ask: Ask, isAllowed: boolean): Explanation {
  const { resource, name, capability } = ask;
  const deciding = sourced.filter(({ rule }) =>
    Glob.isGlob(rule.name) ? new Glob(rule.name).matches(name) : rule.name === name,
  );
  const matter = labelMatter(
    cite(resource, deciding),
    { operation: capability, missing: capability, grants: [] },
    isAllowed,
  );
  const grant = isAllowed || matter.obstacles.length > 0 ? undefined : workingGrant([], ask);
  return withProblem(explanationOf(matter, isAllowed, grant, []), deciding);
}

const cite = (resource: AclResource, rules: readonly SourcedRule[]): readonly CitedRule[] =>
  rules.map(({ source, rule: { name, at, capabilities = [] } }) => ({
    policy: source,
    at,
    block: `${resource.name} ${JSON.stringify(name)}`,
    capabilities,
  }));

function withProblem(explanation: Explanation, deciding: readonly SourcedRule[]): Explanation {
  const problem = deciding.find(({ rule }) => rule.problem !== undefined)?.rule.problem;
  if (problem === undefined) return explanation;
  return { ...explanation, reason: `${explanation.reason}, because an invalid rule denies: ${problem.text}` };
}

/** A rule for exactly this name, unless no label can express it. */
function workingGrant(rules: readonly ResourceRule[], { resource, name, capability }: Ask): string | undefined {
  // A rule for a name with a star would be a pattern, and grant more than was asked for.
  if (name.includes('*') || capability === 'deny') return undefined;
  const grant = resourceGrant(resource.name, name, capability);
  try {
    return tableOf([...rules, ...resourceRules(resource, parseHcl1(grant).entries)]).allows(name, capability)
      ? grant
      : undefined;
  } catch (error) {
    if (isSteppeError(error, 'HCL_SYNTAX')) return undefined;
    throw error;
  }
}
