import { fields, list, type Infer } from '@steppe/domain/schema/internal';
import { reservedName } from '@steppe/values/internal';
import * as v from 'valibot';
import { checkedJsonCodec } from '../table/checked-json-codec.js';
import { defineTable, orderedNumber, type RowIndexes } from '../table/table.js';

const ALLOC_TOMBSTONE_ROW = fields({
  id: v.string(),
  nodeId: v.string(),
  /** The index of the transaction that has deleted the allocation. */
  index: v.number(),
  /** The keys of the uploads that its poststop tasks may still fetch. */
  uploads: v.exactOptional(list(v.string())),
});
/** Orders a node to remove a deleted allocation with its data. */
export interface AllocTombstone extends Infer<typeof ALLOC_TOMBSTONE_ROW>, RowIndexes {}

/** The value of the index `node`. */
export const tombstoneOrder = (nodeId: string, index: number): string => `${nodeId}/${orderedNumber(index)}`;

/** By the ID of the allocation. */
export const ALLOC_TOMBSTONES = defineTable<AllocTombstone>({
  name: reservedName('alloc_tombstones'),
  isBuiltIn: true,
  key: ({ id }) => id,
  codec: checkedJsonCodec(ALLOC_TOMBSTONE_ROW, ['id', 'nodeId', 'index']),
  indexes: {
    node: { values: ({ nodeId, index }) => tombstoneOrder(nodeId, index) },
    age: { values: ({ index }) => orderedNumber(index) },
  },
});
