import { checkOptions, LRUCache } from '@steppe/values/browser/internal';
import { policyInvalid } from '../errors.js';
import { checkResource, type AclResource } from '../language/resource.js';
import { unknownWord } from '../language/unknown-word.js';
import { CompiledPermissions, type Permissions } from './permissions.js';
import { policyText, type CapabilityOf, type Policy, type ResourceDefinitions } from './policy.js';

export interface CreateAclOptions {
  /**
   * Whether unknown and invalid blocks are errors. Otherwise unknown blocks are ignored and invalid ones deny their label,
   * which suits policies that several applications share. A deny of a resource that seems misspelt is still an error. Default true.
   */
  readonly isStrict?: boolean;
  /**
   * How the rules that match a name combine. `most-specific`, Nomad's way: one label decides. `additive`: the grants of
   * all matching rules add up, and any matching deny removes them all. By default one label decides too, but `compile` refuses rules
   * in which a grant would override a deny.
   */
  readonly grants?: 'most-specific' | 'additive';
}

/** Compiles policies for a set of resources. */
export interface PolicyCompiler<Resources extends ResourceDefinitions = ResourceDefinitions> {
  /**
   * Merges policies; their order never matters. Recently used sets are cached by their content.
   * @throws ACL_POLICY_INVALID with the policy's name, line and column
   */
  compile(policies: readonly Policy<Resources>[]): Permissions<Resources>;
}

/** Makes it a type error if a shorthand lists a capability that its resource lacks. */
export type Consistent<Resources extends ResourceDefinitions> = {
  readonly [Kind in keyof Resources]: {
    readonly policies?: Readonly<Record<string, readonly CapabilityOf<Resources[Kind]>[]>>;
  };
};

/** Maximum number of compiled policy sets in the cache. */
const COMPILED_SETS = 512;
/** Maximum length of their texts together. A set that is longer than a quarter of it counts as a quarter. */
const CACHED_CHARACTERS = 16 * 1024 * 1024;
const GRANTS: readonly string[] = ['most-specific', 'additive'];
const DEFINITION_KEYS: readonly string[] = ['capabilities', 'policies'];

/**
 * Declares kinds of resources and their capabilities, and returns access control for them.
 * @example createAcl({ invoice: { capabilities: ['view', 'approve'], policies: { read: ['view'] } } })
 * @throws a `TypeError` for an invalid definition
 */
export function createPolicyCompiler<const Resources extends ResourceDefinitions>(
  definitions: Resources & NoInfer<Consistent<Resources>>,
  options: CreateAclOptions = {},
): PolicyCompiler<Resources> {
  checkOptions('createAcl', options, { isStrict: 'boolean', grants: 'string' });
  const { isStrict = true, grants } = options;
  if (grants !== undefined && !GRANTS.includes(grants))
    throw new TypeError(`createAcl: grants: ${unknownWord('value', grants, GRANTS)}`);
  const resources = resourcesOf(definitions);
  const cache = new LRUCache<string, CompiledPermissions>({
    // `max` would allocate every slot at once, so each set counts as at least its share.
    maxSize: CACHED_CHARACTERS,
    sizeCalculation: (_, key) =>
      Math.min(Math.max(key.length, CACHED_CHARACTERS / COMPILED_SETS), CACHED_CHARACTERS / 4),
  });

  function compile(policies: unknown): CompiledPermissions {
    if (!Array.isArray(policies)) throw policyInvalid('expected a list of policies');
    const texts = Array.from(policies, policyText);
    const key = texts.map(([name, text]) => `${name.length},${text.length},${name}${text}`).join('');
    let permissions = cache.get(key);
    if (permissions === undefined) {
      permissions = new CompiledPermissions(resources, texts, { isStrict, grants });
      cache.set(key, permissions);
    }
    return permissions;
  }

  return { compile };
}

/** Validates and copies the definitions, so that later changes cannot disagree with the cache. */
export function resourcesOf(definitions: ResourceDefinitions): ReadonlyMap<string, AclResource> {
  const resources = Object.entries(Object(definitions) as ResourceDefinitions).map(([name, definition]) => {
    const resource = { ...definition, name };
    checkResource(resource);
    const unknown = Object.keys(definition).find((key) => !DEFINITION_KEYS.includes(key));
    if (unknown !== undefined)
      throw new TypeError(`invalid ACL resource "${name}": ${unknownWord('key', unknown, DEFINITION_KEYS)}`);
    // `structuredClone` refuses proxies, such as the reactive objects of a page.
    const policies = Object.entries(resource.policies ?? {}).map(([word, granted]) => [word, [...granted]] as const);
    return { name, capabilities: [...resource.capabilities], policies: Object.fromEntries(policies) };
  });
  if (resources.length === 0) throw new TypeError('createAcl needs at least one resource');
  return new Map(resources.map((resource) => [resource.name, resource]));
}
