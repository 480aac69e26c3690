import { SCHEDULING_ELIGIBILITIES } from '@steppe/domain/internal';
import { fields, list, NODE_ADMISSION, type Infer } from '@steppe/domain/schema/internal';
import * as v from 'valibot';
import { checkedJsonCodec } from '../table/checked-json-codec.js';
import { defineTable, orderedNumber, type RowIndexes } from '../table/table.js';

const FORMER_NODE_ROW = fields({
  nodeId: v.string(),
  name: v.string(),
  /** The name in its introduction token; empty if there was none. */
  introducedAs: v.string(),
  nodePool: v.string(),
  /** Digest of the secret with which it may return; empty after a purge. */
  digest: v.string(),
  /** Digest of the secret that owns the ID after a purge; absent if an earlier release has purged the node. */
  purgedDigest: v.exactOptional(v.string()),
  admission: v.exactOptional(NODE_ADMISSION),
  certificateKeys: v.exactOptional(list<string>(v.string())),
  /** Unix milliseconds. */
  leftAtMs: v.number(),
  /** Its last purge, which it may have returned from since; 0 if there was none. */
  purgedAtMs: v.number(),
  /** Its eligibility when it was collected; empty if an earlier release did not record it. */
  schedulingEligibility: v.picklist([...SCHEDULING_ELIGIBILITIES, '']),
  /** The host volumes in its configuration, for which jobs may still wait. */
  staticVolumes: v.exactOptional(list<string>(v.string())),
});
/** What remains of a node that was garbage-collected or purged, to decide whether it may register again. */
export interface FormerNode extends Infer<typeof FORMER_NODE_ROW>, RowIndexes {}

/** By the ID of the node. */
export const FORMER_NODES = defineTable<FormerNode>({
  name: 'former_nodes',
  isBuiltIn: true,
  key: ({ nodeId }) => nodeId,
  codec: checkedJsonCodec(FORMER_NODE_ROW, ['nodeId', 'leftAtMs', 'purgedAtMs']),
  indexes: {
    purgedName: {
      values: ({ name, introducedAs, purgedAtMs }) =>
        purgedAtMs === 0 ? undefined : [...new Set([name, introducedAs || name])],
    },
    staticVolume: { values: ({ staticVolumes }) => staticVolumes },
    left: { values: ({ leftAtMs }) => orderedNumber(Math.floor(leftAtMs)) },
  },
});
