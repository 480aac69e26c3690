import type { IncomingMessage } from 'node:http';
import { checkCapability } from '../language/resource.js';
import { createMiddleware, type AclMiddleware, type AclMiddlewareOptions } from './middleware.js';
import { CompiledPermissions, ofResource } from './permissions.js';
import type { CapabilityOf, Policy, ResourceDefinitions } from './policy.js';
import {
  createPolicyCompiler,
  resourcesOf,
  type Consistent,
  type CreateAclOptions,
  type PolicyCompiler,
} from './policy-compiler.js';

/** Access control for the resources given to {@link createAcl}. */
export interface AccessControl<Resources extends ResourceDefinitions = ResourceDefinitions>
  extends PolicyCompiler<Resources> {
  /**
   * Middleware for Express and `node:http` that requires a capability, and otherwise answers 401, 403 or 500.
   * @throws ACL_CHECK_INVALID for an unknown resource or capability
   */
  middleware<Kind extends keyof Resources & string, Request = IncomingMessage>(
    resource: Kind,
    capability: CapabilityOf<Resources[Kind]>,
    options: AclMiddlewareOptions<Resources, Request>,
  ): AclMiddleware<Request>;
}

/** The arguments of {@link createAcl} as one value, for a container. */
export interface AccessControlOptions<Resources extends ResourceDefinitions = ResourceDefinitions>
  extends CreateAclOptions {
  readonly resources: Resources & Consistent<Resources>;
}

/**
 * Declares kinds of resources and their capabilities, and returns access control for them.
 * @example createAcl({ invoice: { capabilities: ['view', 'approve'], policies: { read: ['view'] } } })
 * @throws a `TypeError` for an invalid definition
 */
export function createAcl<const Resources extends ResourceDefinitions>(
  definitions: Resources & NoInfer<Consistent<Resources>>,
  options: CreateAclOptions = {},
): AccessControl<Resources> {
  const compiler = createPolicyCompiler<Resources>(definitions, options);
  const byName = resourcesOf(definitions);
  return {
    ...compiler,
    middleware(resource, capability, options) {
      checkCapability(ofResource(byName, resource), capability);
      const allows = (policies: unknown, name: string): boolean =>
        (policies instanceof CompiledPermissions ? policies : compiler.compile(policies as Policy<Resources>[])).allows(
          resource,
          name,
          capability,
        );
      return createMiddleware({ resource, allows }, options);
    },
  };
}
