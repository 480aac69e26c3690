import type * as acl from '@steppe/acl';
import { checkAddedResources, checkCapability, resourceCheck } from '@steppe/acl/internal';
import { token } from '@steppe/runtime/di';

/**
 * Contribution point: a kind of block in ACL policies, such as `invoice "acme-*" { capabilities = ["approve"] }`. The
 * agent does not start if a definition is invalid, or if its name is that of a built-in block or of another resource.
 */
export type AclResource = acl.AclResource;
export const AclResource = token<AclResource>('@steppe/extension/AclResource');

/** Where a request has the name of a resource: in a parameter of the route's path, or in its query. */
type NameSource = { readonly path: string; readonly query?: never } | { readonly query: string; readonly path?: never };

interface RequestTarget {
  readonly path: Readonly<Record<string, string>>;
  readonly query: { get(name: string): string };
}

/** An entry of a route's `acl.requires`. */
interface ResourceRequirement {
  readonly label: string;
  readonly of: (target: RequestTarget) => acl.ResourceCheck;
  readonly resource: AclResource;
  readonly pathParameter?: string;
}

/** A resource with typed checks. Both methods throw ACL_CHECK_INVALID for an unknown capability. */
export interface DefinedAclResource<Capability extends string> extends acl.AclResource<Capability> {
  /** For a route's `acl.requires`: a capability for the name in the request. A request without a name gets status 400. */
  requires(capability: Capability, from: NameSource): ResourceRequirement;
  /** A capability for a known name: for `acl.requires`, or for `authorize` and `allows` of a request. */
  check(name: string, capability: Capability): acl.ResourceCheck;
}

/**
 * Declares a resource. Bind the result to {@link AclResource}.
 * @throws a `TypeError` for an invalid definition
 */
export function defineAclResource<const Capability extends string>(
  definition: acl.AclResource<Capability>,
): DefinedAclResource<Capability> {
  checkAddedResources([definition]);
  const resource: DefinedAclResource<Capability> = {
    ...definition,
    requires: (capability, from) => requirementOf(resource, capability, from),
    check: (name, capability) => resourceCheck(resource, name, capability),
  };
  return resource;
}

function requirementOf(resource: AclResource, capability: string, from: NameSource): ResourceRequirement {
  checkCapability(resource, capability);
  const { path, query } = Object(from) as NameSource;
  const parameter: unknown = path ?? query;
  if (typeof parameter !== 'string' || parameter === '' || (path !== undefined && query !== undefined))
    throw new TypeError(`${resource.name}: requires("${capability}") needs either { path: NAME } or { query: NAME }`);
  return {
    label: `ResourceOp(${resource.name}, ${parameter}, ${capability})`,
    of: (target) => {
      const name = path === undefined ? target.query.get(parameter) : (target.path[parameter] ?? '');
      return resourceCheck(resource, name, capability, `the parameter "${parameter}"`);
    },
    resource,
    ...(path === undefined ? {} : { pathParameter: path }),
  };
}
