import type { AclResource } from '@steppe/acl';
import { checkAddedResources } from '@steppe/acl/internal';
import type { AnyHttpRoute, HttpRouteContribution } from '../routing/route.js';
import type { RuleRequirement } from './acl-rule.js';

/**
 * Validates the added ACL resources and their use by routes, where a mistake would only show as denied requests.
 * @throws an `Error` that names the resource, and the route if there is one
 */
export function checkRouteResources(
  contributions: readonly HttpRouteContribution[],
  resources: readonly AclResource[],
): void {
  checkAddedResources(resources);
  for (const route of contributions.flatMap(({ routes }) => routes)) {
    for (const requirement of route.acl?.requires ?? []) checkRequirement(requirement, route, resources);
  }
}

function checkRequirement(
  requirement: RuleRequirement,
  { path }: AnyHttpRoute,
  resources: readonly AclResource[],
): void {
  if (typeof requirement === 'string' || !('resource' in requirement)) return;
  const { resource } = requirement;
  const start = `the route ${path} requires the ACL resource "${resource.name}"`;
  if (!resources.includes(resource)) throw new Error(`${start}, which is not bound to AclResource`);
  const parameter = 'of' in requirement ? requirement.pathParameter : undefined;
  if (parameter !== undefined && !parametersOf(path).includes(parameter))
    throw new Error(`${start} for the path parameter "${parameter}", which it does not have`);
}

const parametersOf = (path: string): readonly string[] =>
  Array.from(path.matchAll(/\/:(\w+)|\/\*$/g), ([, name = '*']) => name);
