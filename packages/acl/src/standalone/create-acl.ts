import { checkOptions, LRUCache } from '@steppe/values/internal';
import type { IncomingMessage } from 'node:http';
import { policyInvalid } from '../errors.js';
import { checkCapability, checkResource, type AclResource } from '../language/resource.js';
import { unknownWord } from '../language/unknown-word.js';
import { createMiddleware, type AclMiddleware, type AclMiddlewareOptions } from './middleware.js';
import { CompiledPermissions, ofResource, type Permissions } from './permissions.js';
import { policyText, readPolicy, type CapabilityOf, type Policy, type ResourceDefinitions } from './policy.js';

export interface CreateAclOptions {
  /**
   * Whether unknown and invalid blocks are errors. Otherwise unknown blocks are ignored and invalid ones deny their label,
   * which suits policies that several applications share. Default true.
   */
  readonly isStrict?: boolean;
}

/** Access control for the resources given to {@link createAcl}. */
export interface AccessControl<Resources extends ResourceDefinitions = ResourceDefinitions> {
  /**
   * Merges policies; their order never matters. Recently used sets are cached by their content.
   * @throws ACL_POLICY_INVALID with the policy's name, line and column
   */
  compile(policies: readonly Policy<Resources>[]): Permissions<Resources>;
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

/** Makes it a type error if a shorthand lists a capability that its resource lacks. */
type Consistent<Resources extends ResourceDefinitions> = {
  readonly [Kind in keyof Resources]: {
    readonly policies?: Readonly<Record<string, readonly CapabilityOf<Resources[Kind]>[]>>;
  };
};

/** Maximum number of compiled policy sets in the cache. */
const COMPILED_SETS = 512;
const DEFINITION_KEYS: readonly string[] = ['capabilities', 'policies'];

/**
 * Declares kinds of resources and their capabilities, and returns access control for them.
 * @example createAcl({ invoice: { capabilities: ['view', 'approve'], policies: { read: ['view'] } } })
 * @throws a `TypeError` for an invalid definition
 */
export function createAcl<const Resources extends ResourceDefinitions>(
  definitions: Resources & NoInfer<Consistent<Resources>>,
  options: CreateAclOptions = {},
): AccessControl<Resources> {
  checkOptions('createAcl', options, { isStrict: 'boolean' });
  const { isStrict = true } = options;
  const resources = resourcesOf(definitions);
  const byName = new Map(resources.map((resource) => [resource.name, resource]));
  const cache = new LRUCache<string, CompiledPermissions>({ max: COMPILED_SETS });

  function compile(policies: unknown): CompiledPermissions {
    if (!Array.isArray(policies)) throw policyInvalid('expected a list of policies');
    const texts = Array.from(policies, policyText);
    const key = JSON.stringify(texts);
    const permissions =
      cache.get(key) ??
      new CompiledPermissions(
        resources,
        texts.map(([name, text]) => ({ name, entries: readPolicy(name, text, isStrict ? resources : undefined) })),
      );
    cache.set(key, permissions);
    return permissions;
  }

  return {
    compile,
    middleware(resource, capability, options) {
      checkCapability(ofResource(byName, resource), capability);
      const allows = (policies: unknown, name: string): boolean =>
        (policies instanceof CompiledPermissions ? policies : compile(policies)).allows(resource, name, capability);
      return createMiddleware({ resource, allows }, options);
    },
  };
}

/** Validates and copies the definitions, so that later changes cannot disagree with the cache. */
function resourcesOf(definitions: ResourceDefinitions): readonly AclResource[] {
  const resources = Object.entries(Object(definitions) as ResourceDefinitions).map(([name, definition]) => {
    const resource = { ...definition, name };
    checkResource(resource);
    const unknown = Object.keys(definition).find((key) => !DEFINITION_KEYS.includes(key));
    if (unknown !== undefined)
      throw new TypeError(`invalid ACL resource "${name}": ${unknownWord('key', unknown, DEFINITION_KEYS)}`);
    return structuredClone(resource);
  });
  if (resources.length === 0) throw new TypeError('createAcl needs at least one resource');
  return resources;
}
