import { bindMethods } from '@steppe/values/browser/internal';
import { refuseOverriddenDenies } from '../decision/overridden-denies.js';
import { resourceTable, type ResourceTable } from '../decision/resource-table.js';
import { checkInvalid } from '../errors.js';
import { explainResource, type Grants } from '../explain/explain-resource.js';
import type { Explanation } from '../explain/explanation.js';
import { checkCapability, checkName, type AclResource } from '../language/resource.js';
import type { ResourceRule } from '../language/resource-rules.js';
import { unknownWord } from '../language/unknown-word.js';
import { readPolicy, type CapabilityOf, type PolicyText, type ResourceDefinitions } from './policy.js';

/**
 * The permissions of a set of policies. Immutable. Both methods throw ACL_CHECK_INVALID for an unknown resource or capability,
 * and for an empty name.
 */
export interface Permissions<Resources extends ResourceDefinitions = ResourceDefinitions> {
  allows<Kind extends keyof Resources & string>(
    resource: Kind,
    name: string,
    capability: CapabilityOf<Resources[Kind]>,
  ): boolean;
  /** The rules that decide, and what would change a denial. Takes time proportional to the number of rules. */
  explain<Kind extends keyof Resources & string>(
    resource: Kind,
    name: string,
    capability: CapabilityOf<Resources[Kind]>,
  ): Explanation;
}

interface CompileOptions {
  readonly isStrict: boolean;
  readonly grants: Grants;
}

/** @throws ACL_CHECK_INVALID */
export function ofResource<T>(byName: ReadonlyMap<string, T>, resource: string): T {
  const found = byName.get(resource);
  if (found === undefined) throw checkInvalid(unknownWord('resource', resource, [...byName.keys()]));
  return found;
}

const METHODS = ['allows', 'explain', 'declaredCapabilities'] as const;

export class CompiledPermissions implements Permissions {
  readonly #resources: ReadonlyMap<string, AclResource>;
  readonly #policies: readonly PolicyText[];
  readonly #grants: Grants;
  /** Only of the resources that have rules. */
  readonly #tables = new Map<string, ResourceTable>();
  /** Read again for the first explanation, because most sets in the cache never give one. */
  #rules: Map<string, readonly ResourceRule[]> | undefined;

  /** @throws ACL_POLICY_INVALID */
  constructor(
    resources: ReadonlyMap<string, AclResource>,
    policies: readonly PolicyText[],
    { isStrict, grants }: CompileOptions,
  ) {
    this.#resources = resources;
    this.#policies = policies;
    this.#grants = grants;
    for (const [kind, rules] of this.#read(isStrict)) {
      if (grants === undefined) refuseOverriddenDenies(ofResource(resources, kind), rules);
      this.#tables.set(kind, resourceTable(rules, grants === 'additive'));
    }
    bindMethods(this, METHODS);
  }

  allows(kind: string, name: string, capability: string): boolean {
    const resource = ofResource(this.#resources, kind);
    checkCapability(resource, capability);
    checkName(resource, name);
    return this.#tables.get(kind)?.allows(name, capability) === true;
  }

  explain(kind: string, name: string, capability: string): Explanation {
    const isAllowed = this.allows(kind, name, capability);
    this.#rules ??= this.#read(false);
    const ask = { resource: ofResource(this.#resources, kind), name, capability };
    return explainResource(this.#rules.get(kind) ?? [], ask, this.#grants, isAllowed);
  }

  declaredCapabilities(kind: string): readonly string[] {
    return ofResource(this.#resources, kind).capabilities;
  }

  #read(isStrict: boolean): Map<string, readonly ResourceRule[]> {
    const byKind = new Map<string, ResourceRule[]>();
    for (const policy of this.#policies) {
      for (const [kind, rules] of readPolicy(policy, this.#resources, isStrict)) {
        const all = byKind.get(kind) ?? [];
        for (const rule of rules) all.push(rule);
        byKind.set(kind, all);
      }
    }
    return byKind;
  }
}

/**
 * Lists the capabilities for which `allows` is true, in the order of their declaration.
 * @throws ACL_CHECK_INVALID for an unknown resource or an empty name
 */
export function permittedCapabilities<Resources extends ResourceDefinitions, Kind extends keyof Resources & string>(
  permissions: Permissions<Resources>,
  resource: Kind,
  name: string,
): CapabilityOf<Resources[Kind]>[] {
  const declared = (Object(permissions) as Partial<CompiledPermissions>).declaredCapabilities?.(resource);
  if (declared === undefined) throw checkInvalid('allowedCapabilities needs the result of compile');
  return [...new Set(declared)].filter((each) => permissions.allows(resource, name, each));
}
