import type { RuleRequirement } from './acl-rule.js';
import { checkArguments } from './check-arguments.js';
import type { AnyHttpRoute } from '../routing/route.js';

/** A description of the permissions that a route requires; `undefined` if it has no checks. */
export function permissionsOf({ acl }: Pick<AnyHttpRoute, 'acl'>): string | undefined {
  if (acl === undefined) return undefined;
  const rights = [...acl.requires.map(checkText), ...(acl.later === undefined ? [] : [acl.later])];
  return rights.length === 0 ? 'a valid token, or none' : rights.join(', ');
}

/** `AgentRead`, or `OperatorOp(snapshot-save)`. */
function checkText(requirement: RuleRequirement): string {
  if (typeof requirement === 'string') return requirement;
  if ('of' in requirement) return requirement.label;
  return `${requirement.check}(${Object.values(checkArguments(requirement)).join(', ')})`;
}
