import type { RuleRequirement } from './acl-rule.js';
import { checkArguments } from './check-arguments.js';
import type { AnyHttpRoute } from '../routing/route.js';

/** A description of the permissions that a route requires; `undefined` if it has no checks. */
export function permissionsOf({ acl }: Pick<AnyHttpRoute, 'acl'>): string | undefined {
  if (acl === undefined) return undefined;
  const rights = [...acl.requires.map(checkLabel), ...(acl.later === undefined ? [] : [acl.later])];
  const required = rights.length === 0 ? 'a valid token, or none' : rights.join(', ');
  return acl.filteredBy === undefined ? required : `${required}; filtered by ${acl.filteredBy}`;
}

/** `AgentRead`, or `OperatorOp(snapshot-save)`. */
export function checkLabel(requirement: RuleRequirement): string {
  if (typeof requirement === 'string') return requirement;
  if ('of' in requirement) return requirement.label;
  if (requirement.check === 'Svc') return `Svc(${requirement.namespace}, whether the caller is a task)`;
  const values = Object.values(checkArguments(requirement))
    .flat()
    .filter((value) => value !== undefined);
  return values.length === 0 ? requirement.check : `${requirement.check}(${values.map(String).join(', ')})`;
}
