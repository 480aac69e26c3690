import {
  NAMESPACE_WIRE,
  NODE_POOL_WIRE,
  SCHEDULER_CONFIGURATION_WIRE,
  type Namespace,
  type NodePool,
  type SchedulerConfiguration,
} from '@steppe/domain';
import { defineTable } from '../table/table.js';
import { schemaCodec, UNINDEXED, wireCodec } from '../table/wire-codec.js';

/**
 * These fields are always stored, because a server of 0.6.0 applies its safeguards only if the row has them, and it may
 * lead again during an upgrade.
 */
const SAFEGUARDS = {
  HaltDrains: true,
  HaltRestarts: true,
  HoldCSIVolumes: true,
  KeepMountFlags: true,
  StrictNamespaces: true,
};

/** A single row with the key {@link SCHEDULER_CONFIGURATION_KEY}; the defaults apply if it is missing. */
export const SCHEDULER_CONFIGURATION = defineTable<SchedulerConfiguration>({
  name: 'scheduler_configuration',
  isBuiltIn: true,
  key: () => SCHEDULER_CONFIGURATION_KEY,
  codec: wireCodec(
    (row) => ({ ...SCHEDULER_CONFIGURATION_WIRE.encode({ ...row, ...UNINDEXED }), Safeguards: SAFEGUARDS }),
    (value) => SCHEDULER_CONFIGURATION_WIRE.decode(value, 'SchedulerConfig'),
    [],
  ),
});
export const SCHEDULER_CONFIGURATION_KEY = 'scheduler';

/** By name. The default namespace may have no row. */
export const NAMESPACES = defineTable<Namespace>({
  name: 'namespaces',
  isBuiltIn: true,
  key: ({ name }) => name,
  codec: schemaCodec(NAMESPACE_WIRE, 'Namespace', { required: ['Capabilities'] }),
  // The namespace may have disabled drivers, so it allows none until it is written again.
  placeholder: ({ key }) => {
    const capabilities = { EnabledTaskDrivers: ['(unreadable)'] };
    const description = 'The stored row cannot be read. Write it again.';
    return NAMESPACE_WIRE.decode({ Name: key, Description: description, Capabilities: capabilities }, 'Namespace');
  },
});

/** By name. The built-in node pools have no rows. */
export const NODE_POOLS = defineTable<NodePool>({
  name: 'node_pools',
  isBuiltIn: true,
  key: ({ name }) => name,
  codec: schemaCodec(NODE_POOL_WIRE, 'NodePool'),
});
