import type { SchedulingEligibility } from '@steppe/domain';
import { decimal, text, wireSchema } from '@steppe/domain';
import { checkedJsonCodec, fieldsOf } from '../table/stored-fields.js';
import { defineTable, orderedNumber } from '../table/table.js';

/** What remains of a node that was garbage-collected or purged, to decide whether it may register again. */
export interface FormerNode {
  readonly nodeId: string;
  readonly name: string;
  /** The name in its introduction token; empty if there was none. */
  readonly introducedAs: string;
  readonly nodePool: string;
  /** Digest of the secret with which it may return; empty after a purge. */
  readonly digest: string;
  /** Unix milliseconds. */
  readonly leftAtMs: number;
  /** Its last purge, which it may have returned from since; 0 if there was none. */
  readonly purgedAtMs: number;
  /** Its eligibility when it was collected. Earlier releases did not record it. */
  readonly schedulingEligibility?: SchedulingEligibility;
  readonly createIndex: number;
  readonly modifyIndex: number;
}

/** By the ID of the node. */
export const FORMER_NODES = defineTable<FormerNode>({
  name: 'former_nodes',
  isBuiltIn: true,
  key: ({ nodeId }) => nodeId,
  codec: checkedJsonCodec(
    wireSchema({
      ...fieldsOf(text, 'nodeId', 'name', 'introducedAs', 'nodePool', 'digest', 'schedulingEligibility'),
      ...fieldsOf(decimal, 'leftAtMs', 'purgedAtMs'),
    }),
    ['nodeId', 'leftAtMs', 'purgedAtMs'],
  ),
  indexes: {
    purgedName: {
      values: ({ name, introducedAs, purgedAtMs }) =>
        purgedAtMs === 0 ? undefined : [...new Set([name, introducedAs || name])],
    },
    left: { values: ({ leftAtMs }) => orderedNumber(Math.floor(leftAtMs)) },
  },
});
