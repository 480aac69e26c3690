import { integer, object, text, textList, textMap, wireSchema, type WireOf } from '../wire/wire-schema.js';
import { NAMESPACE_LIMITS_WIRE } from './limits.js';

/** Task drivers and network modes that the jobs of a namespace may use. Disabled ones take precedence. */
const CAPABILITIES_WIRE = wireSchema('NamespaceCapabilities', {
  enabledTaskDrivers: textList('EnabledTaskDrivers'),
  disabledTaskDrivers: textList('DisabledTaskDrivers'),
  enabledNetworkModes: textList('EnabledNetworkModes'),
  disabledNetworkModes: textList('DisabledNetworkModes'),
});

const NODE_POOLS_WIRE = wireSchema('NamespaceNodePools', {
  /** Pool for jobs that do not specify one. */
  default: text('Default'),
  /** Pools that jobs may use; empty for all. */
  allowed: textList('Allowed'),
  denied: textList('Denied'),
});

/** Separates jobs and their names from those of other namespaces. */
export const NAMESPACE_WIRE = wireSchema(
  'Namespace',
  {
    name: text('Name'),
    description: text('Description'),
    capabilities: object('Capabilities', CAPABILITIES_WIRE),
    nodePoolConfiguration: object('NodePoolConfiguration', NODE_POOLS_WIRE),
    limits: object('Limits', NAMESPACE_LIMITS_WIRE),
    meta: textMap('Meta'),
    createIndex: integer('CreateIndex'),
    modifyIndex: integer('ModifyIndex'),
  },
  { unsupported: { Quota: 'quotas', VaultConfiguration: 'Vault settings', ConsulConfiguration: 'Consul settings' } },
);
export type Namespace = WireOf<typeof NAMESPACE_WIRE>;

/** The JSON of a namespace. Without limits, it has only the fields that Nomad has. */
export function encodeNamespace(namespace: Namespace): Record<string, unknown> {
  const json = NAMESPACE_WIRE.encode(namespace);
  if (namespace.limits === undefined) delete json['Limits'];
  return json;
}

/** Namespace for jobs that do not specify one; always exists. */
export const DEFAULT_NAMESPACE = 'default';
