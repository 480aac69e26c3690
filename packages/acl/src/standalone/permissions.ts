import type { Hcl1Entry } from '@steppe/hcl/browser/internal';
import { AdditiveTable } from '../decision/additive-table.js';
import { tableOf, type RuleTable } from '../decision/rule-table.js';
import { checkInvalid } from '../errors.js';
import { explainAdditive, explainResource, type SourcedRule } from '../explain/explain-resource.js';
import type { Explanation } from '../explain/explanation.js';
import { checkCapability, checkName, type AclResource } from '../language/resource.js';
import { resourceRules } from '../language/resource-rules.js';
import { unknownWord } from '../language/unknown-word.js';
import type { CapabilityOf, ResourceDefinitions } from './policy.js';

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

interface ParsedPolicy {
  readonly name: string;
  readonly entries: readonly Hcl1Entry[];
}

interface Compiled {
  readonly resource: AclResource;
  readonly rules: readonly SourcedRule[];
  readonly table: RuleTable | AdditiveTable;
}

/** @throws ACL_CHECK_INVALID */
export function ofResource<T>(byName: ReadonlyMap<string, T>, resource: string): T {
  const found = byName.get(resource);
  if (found === undefined) throw checkInvalid(unknownWord('resource', resource, [...byName.keys()]));
  return found;
}

export class CompiledPermissions implements Permissions {
  readonly #compiled: ReadonlyMap<string, Compiled>;

  constructor(
    resources: readonly AclResource[],
    policies: readonly ParsedPolicy[],
    { isAdditive }: { readonly isAdditive: boolean },
  ) {
    this.#compiled = new Map(
      resources.map((resource) => {
        const rules = policies.flatMap(({ name, entries }) =>
          resourceRules(resource, entries).map((rule) => ({ source: name, rule })),
        );
        const plain = rules.map(({ rule }) => rule);
        return [resource.name, { resource, rules, table: isAdditive ? new AdditiveTable(plain) : tableOf(plain) }];
      }),
    );
  }

  allows(kind: string, name: string, capability: string): boolean {
    const { resource, table } = ofResource(this.#compiled, kind);
    checkCapability(resource, capability);
    checkName(resource, name);
    return table.allows(name, capability);
  }

  explain(kind: string, name: string, capability: string): Explanation {
    const isAllowed = this.allows(kind, name, capability);
    const { resource, rules, table } = ofResource(this.#compiled, kind);
    const ask = { resource, name, capability };
    return table instanceof AdditiveTable ? explainAdditive(rules, ask, isAllowed) : explainResource(rules, ask);
  }
}
