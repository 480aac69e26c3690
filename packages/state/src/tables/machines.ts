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
  /** As it was given to `ssh`, so it may be an alias. */
  destination: v.string(),
  /** The user, host and port that the destination had on that workstation. */
  login: v.string(),
  /** Whether its server was removed while it could not be told. The other servers then refuse it. */
  isRemoved: v.boolean(),
});
/** What `steppe machine` knows about a machine beyond its agents. */
export interface MachineRecord extends Infer<typeof MACHINE_ROW>, RowIndexes {}

/** By the ID of the server, or else of the node. */
export const MACHINES = defineTable<MachineRecord>({
  name: reservedName('machines'),
  isBuiltIn: true,
  key: ({ serverId, nodeId }) => serverId || nodeId,
  codec: checkedJsonCodec(MACHINE_ROW, ['serverId', 'nodeId', 'isRemoved']),
});
