import { checkInvalid } from '../errors.js';
import { HOST_VOLUME, NODE_POOL } from '../language/built-in-resources.js';
import { checkResource, type AclResource } from '../language/resource.js';
import { unknownWord } from '../language/unknown-word.js';
import {
  NAMESPACE_CAPABILITIES,
  OPERATOR_CAPABILITIES,
  SENTINEL_CAPABILITIES,
  VARIABLE_CAPABILITIES,
  type BuiltInCapabilities,
} from '../language/vocabulary.js';
import { permittedCapabilities, type Permissions } from '../standalone/permissions.js';
import type { CapabilityOf, ResourceDefinitions } from '../standalone/policy.js';
import type { Acl, WorkloadClaim } from './acl.js';
import { allows, resourceCheck } from './checks.js';

type Subject<Kind> = Kind extends 'variables'
  ? [namespace: string, path: string, claim?: WorkloadClaim]
  : Kind extends 'namespace' | 'node_pool' | 'host_volume'
    ? [name: string]
    : [];

/**
 * Lists the capabilities for which `allows` is true, in the order of their declaration.
 * @throws ACL_CHECK_INVALID for an unknown resource or an empty name
 */
export function allowedCapabilities<Resources extends ResourceDefinitions, Kind extends keyof Resources & string>(
  permissions: Permissions<Resources>,
  resource: Kind,
  name: string,
): CapabilityOf<Resources[Kind]>[];
/** Lists the capabilities whose checks pass, for one of Nomad's kinds of rules. */
export function allowedCapabilities<Kind extends keyof BuiltInCapabilities>(
  acl: Acl,
  kind: Kind,
  ...subject: Subject<Kind>
): BuiltInCapabilities[Kind][];
/** Lists the capabilities whose checks pass, for a resource that an extension adds. */
export function allowedCapabilities<Capability extends string>(
  acl: Acl,
  resource: AclResource<Capability>,
  name: string,
): Capability[];
export function allowedCapabilities(
  rights: Acl | Permissions,
  kind: string | AclResource,
  ...subject: readonly unknown[]
): string[] {
  if (!isAcl(rights)) return permittedCapabilities(rights, kind as string, subject[0] as string);
  if (typeof kind !== 'string') {
    checkResource(kind);
    return passing(kind.capabilities, (word) => allows(rights, resourceCheck(kind, subject[0] as string, word)));
  }
  const text = (n: number, what: string): string => {
    const value = subject[n];
    if (typeof value === 'string' && value !== '') return value;
    throw checkInvalid(`${kind}: the ${what} must be a non-empty string`);
  };
  const lists = listsOf(rights, text, subject[2] as WorkloadClaim | undefined);
  if (!Object.hasOwn(lists, kind)) throw checkInvalid(unknownWord('resource', kind, Object.keys(lists)));
  return lists[kind as keyof BuiltInCapabilities]();
}

const isAcl = (rights: Acl | Permissions): rights is Acl => 'isManagement' in Object(rights);

/** The lists come from the checks, not from the rules, so that they also hold for a wrapped or foreign ACL. */
function listsOf(
  acl: Acl,
  text: (n: number, what: string) => string,
  claim: WorkloadClaim | undefined,
): Readonly<Record<keyof BuiltInCapabilities, () => string[]>> {
  return {
    namespace: () => passing(NAMESPACE_CAPABILITIES, (word) => acl.allowNamespaceOperation(text(0, 'name'), word)),
    variables: () =>
      passing(VARIABLE_CAPABILITIES, (word) =>
        // Checks of writes take no claim.
        acl.allowVariableOperation(
          text(0, 'namespace'),
          text(1, 'path'),
          word,
          word === 'read' || word === 'list' ? claim : undefined,
        ),
      ),
    node_pool: () => passing(NODE_POOL.capabilities, (word) => acl.allowNodePoolOperation(text(0, 'name'), word)),
    host_volume: () => passing(HOST_VOLUME.capabilities, (word) => acl.allowHostVolumeOperation(text(0, 'name'), word)),
    agent: () => levels({ read: acl.allowAgentRead(), write: acl.allowAgentWrite() }),
    node: () => levels({ read: acl.allowNodeRead(), write: acl.allowNodeWrite() }),
    operator: () => [
      ...levels({ read: acl.allowOperatorRead(), write: acl.allowOperatorWrite() }),
      ...passing(OPERATOR_CAPABILITIES, (word) => acl.allowOperatorOperation(word)),
    ],
    sentinel: () => passing(SENTINEL_CAPABILITIES, (word) => acl.allowSentinelOperation(word)),
    quota: () => levels({ read: acl.allowQuotaRead(), write: acl.allowQuotaWrite() }),
    plugin: () => levels({ list: acl.allowPluginList(), read: acl.allowPluginRead() }),
  };
}

const passing = (words: Iterable<string>, check: (word: string) => boolean): string[] =>
  [...new Set(words)].filter((word) => word !== 'deny' && check(word));

const levels = (answers: Readonly<Record<string, boolean>>): string[] =>
  Object.keys(answers).filter((word) => answers[word]);
