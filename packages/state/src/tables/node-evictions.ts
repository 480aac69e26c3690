import { EXPOSURE_KINDS } from '@steppe/domain/internal';
import { fields, list, type Infer } from '@steppe/domain/schema/internal';
import * as v from 'valibot';
import { checkedJsonCodec } from '../table/checked-json-codec.js';
import { defineRenamedTable } from '../table/renamed-table.js';
import type { RowIndexes } from '../table/table.js';

const EXPOSURE = fields({
  kind: v.picklist(EXPOSURE_KINDS),
  /** Empty for secrets of the node itself. */
  namespace: v.string(),
  name: v.string(),
});
/** A secret that a node could read, or something that holds or grants secrets. */
export interface Exposure extends Infer<typeof EXPOSURE> {}

const NODE_EVICTION_ROW = fields({
  nodeId: v.string(),
  name: v.string(),
  nodePool: v.string(),
  evictedAtMs: v.number(),
  /** As in its `NodeSecret`. */
  certificateKeys: list<string>(v.string()),
  /** The certificate keys that no other node used. */
  revokedKeys: list<string>(v.string()),
  revokedJoinTokenIds: list<string>(v.string()),
  /** If not, all join tokens that could have admitted it are revoked. */
  isAdmissionKnown: v.boolean(),
  exposures: list<Exposure>(EXPOSURE),
  /** The number of exposures beyond the limit. */
  omittedExposures: v.number(),
});
/** Never deleted, because certificates from another issuer can last for any time. */
export interface NodeEviction extends Infer<typeof NODE_EVICTION_ROW>, RowIndexes {}

/** By the ID of the node. */
export const NODE_EVICTIONS = defineRenamedTable<NodeEviction>(
  {
    name: 'node_evictions',
    key: ({ nodeId }) => nodeId,
    codec: checkedJsonCodec(NODE_EVICTION_ROW, ['nodeId', 'evictedAtMs', 'revokedKeys']),
    indexes: { revokedKey: { values: ({ revokedKeys }) => revokedKeys } },
  },
  NODE_EVICTION_ROW,
);
