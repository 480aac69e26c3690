import { fields, type Infer } from '@steppe/domain/schema/internal';
import { reservedName } from '@steppe/values/internal';
import * as v from 'valibot';
import { checkedJsonCodec } from '../table/checked-json-codec.js';
import { defineTable, type RowIndexes } from '../table/table.js';

const MACHINE_ROW = fields({
  /** One of the IDs is empty unless the machine has both roles. */
  serverId: v.string(),
  nodeId: v.string(),
  name: v.string(),
  /** The destination as it was given to `ssh`, which may be an alias. */
  destination: v.string(),
  /** The user, host and port to which the destination resolved on the workstation that stored it. */
  login: v.string(),
  /** Whether the machine's server was removed while it could not be notified. The other servers then refuse it. */
  isRemoved: v.boolean(),
});
/** What `steppe machine` knows about a machine beyond its agents. */
export interface MachineRecord extends Infer<typeof MACHINE_ROW>, RowIndexes {}

/** The machines, keyed by the ID of their server, or else by that of their node. */
export const MACHINES = defineTable<MachineRecord>({
  name: reservedName('machines'),
  isBuiltIn: true,
  key: ({ serverId, nodeId }) => serverId || nodeId,
  codec: checkedJsonCodec(MACHINE_ROW, ['serverId', 'nodeId', 'isRemoved']),
});
