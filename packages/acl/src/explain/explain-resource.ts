import { isSteppeError } from '@steppe/values/browser/internal';
import { parseHcl1 } from '@steppe/hcl/browser/internal';
import { Glob } from '../decision/glob.js';
import { excepts, resourceTable } from '../decision/resource-table.js';
import { tableOf } from '../decision/rule-table.js';
import type { AclResource } from '../language/resource.js';
import { blockOf, isDeny, resourceRules, type ResourceRule } from '../language/resource-rules.js';
import { explanationOf, labelMatter, type Explanation } from './explanation.js';
import { resourceGrant } from './grants.js';

/** The option of `createAcl`. */
export type Grants = 'most-specific' | 'additive' | undefined;

interface Ask {
  readonly resource: AclResource;
  readonly name: string;
  readonly capability: string;
}

/** Explains a check of a declared resource. @param rules - all rules for this resource */
export function explainResource(
  rules: readonly ResourceRule[],
  ask: Ask,
  grants: Grants,
  isAllowed: boolean,
): Explanation {
  const { resource, name, capability } = ask;
  const applying = rules.filter(
    (rule) => matches(rule.name, name) && !excepts(rule, name) && rule.spared?.includes(capability) !== true,
  );
  // Under additive grants no label decides. By default, every deny is an obstacle, because a grant that overrides it is refused.
  const label = grants === 'additive' ? undefined : tableOf(applying).select(name)?.label;
  const deciding = applying.filter(
    (rule) => label === undefined || rule.name === label || (grants === undefined && isDeny(rule)),
  );
  const cited = deciding.map(({ source, name: each, at, capabilities = [] }) => ({
    policy: source,
    at,
    block: blockOf(resource.name, each),
    capabilities,
  }));
  const matter = labelMatter(cited, { operation: capability, missing: capability, grants: [] }, isAllowed);
  const grant = isAllowed || matter.obstacles.length > 0 ? undefined : workingGrant(ask);
  const explanation = explanationOf(
    matter,
    isAllowed,
    grant,
    grant === undefined || (label ?? name) === name ? [] : cited,
  );
  const problem = deciding.find((rule) => rule.problem !== undefined)?.problem;
  if (problem === undefined) return explanation;
  return { ...explanation, reason: `${explanation.reason}, because an invalid rule denies: ${problem.text}` };
}

const matches = (label: string, name: string): boolean =>
  Glob.isGlob(label) ? new Glob(label).matches(name) : label === name;

/** A rule for exactly this name, unless no label can express it. */
function workingGrant({ resource, name, capability }: Ask): string | undefined {
  // A rule for a name with a star would be a pattern, and grant more than was asked for.
  if (name.includes('*') || capability === 'deny') return undefined;
  const grant = resourceGrant(resource.name, name, capability);
  try {
    return resourceTable(resourceRules(resource, parseHcl1(grant).entries), false).allows(name, capability)
      ? grant
      : undefined;
  } catch (error) {
    if (isSteppeError(error, 'HCL_SYNTAX')) return undefined;
    throw error;
  }
}
