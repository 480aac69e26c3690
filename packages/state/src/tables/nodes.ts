import type { Node } from '@steppe/domain';
import { text, wireSchema } from '@steppe/domain';
import { checkedJsonCodec, fieldsOf } from '../table/stored-fields.js';
import { defineTable } from '../table/table.js';
import { STORED_NODE } from './node-schema.js';

/** Proves that a node is the one that first registered under its ID. */
export interface NodeSecret {
  readonly nodeId: string;
  /** See `secretDigest`; the secret itself is not stored. */
  readonly digest: string;
  readonly createIndex: number;
  readonly modifyIndex: number;
}

export const NODE_SECRETS = defineTable<NodeSecret>({
  name: 'node_secrets',
  isBuiltIn: true,
  key: ({ nodeId }) => nodeId,
  codec: checkedJsonCodec(wireSchema(fieldsOf(text, 'nodeId', 'digest')), ['digest']),
  // No secret has this digest. Without the row, any client agent could impersonate the node.
  placeholder: ({ key }) => ({ nodeId: key, digest: '0'.repeat(64) }),
  indexes: { secret: { values: ({ digest }) => digest } },
});

/** Registered client nodes, by id. */
export const NODES = defineTable<Node>({
  name: 'nodes',
  isBuiltIn: true,
  key: ({ id }) => id,
  codec: checkedJsonCodec(STORED_NODE, ['status', 'schedulingEligibility', 'resources', 'reserved']),
  indexes: {
    status: { values: ({ status }) => status },
    pool: { values: ({ nodePool }) => nodePool },
    draining: { values: ({ drain }) => (drain === undefined ? undefined : 'true') },
    consul: { values: ({ attributes }) => (attributes['consul.configured'] === 'true' ? 'true' : undefined) },
  },
});
