import type { Node } from '@steppe/domain';
import { isUnheard } from '@steppe/domain/internal';
import { fields, list, NODE, type Infer } from '@steppe/domain/schema/internal';
import * as v from 'valibot';
import { checkedJsonCodec } from '../table/checked-json-codec.js';
import { defineTable, type RowIndexes } from '../table/table.js';

const NODE_SECRET_ROW = fields({
  nodeId: v.string(),
  /** See `secretDigest`; the secret itself is not stored. */
  digest: v.string(),
  /** Digests of the keys of the certificates that the node has connected with, the latest last. */
  certificateKeys: v.exactOptional(list<string>(v.string())),
  /** The machine that has last registered with the secret. */
  machine: v.exactOptional(v.string()),
});
/** Proves that a node is the one that first registered under its ID. */
export interface NodeSecret extends Infer<typeof NODE_SECRET_ROW>, RowIndexes {}

export const NODE_SECRETS = defineTable<NodeSecret>({
  name: 'node_secrets',
  isBuiltIn: true,
  key: ({ nodeId }) => nodeId,
  codec: checkedJsonCodec(NODE_SECRET_ROW, ['digest']),
  // No secret has this digest. Without the row, any client agent could impersonate the node.
  placeholder: ({ key }) => ({ nodeId: key, digest: '0'.repeat(64) }),
  indexes: { secret: { values: ({ digest }) => digest } },
});

/** The names of the host volumes in a node's configuration. */
export const staticVolumesOf = ({ hostVolumes = {} }: Node): readonly string[] =>
  Object.entries(hostVolumes).flatMap(([name, { created }]) => (created === undefined ? [name] : []));

/** Registered client nodes, by id. */
export const NODES = defineTable<Node>({
  name: 'nodes',
  isBuiltIn: true,
  key: ({ id }) => id,
  codec: checkedJsonCodec(NODE, ['status', 'schedulingEligibility', 'resources', 'reserved']),
  indexes: {
    status: { values: ({ status }) => status },
    pool: { values: ({ nodePool }) => nodePool },
    draining: { values: ({ drain }) => (drain === undefined ? undefined : 'true') },
    unheard: { values: (node) => (isUnheard(node) ? 'true' : undefined) },
    staticVolume: { values: staticVolumesOf },
    csiController: { values: ({ csiControllerPlugins = {} }) => Object.keys(csiControllerPlugins) },
    csiNode: { values: ({ csiNodePlugins = {} }) => Object.keys(csiNodePlugins) },
    consul: { values: ({ attributes }) => (attributes['consul.configured'] === 'true' ? 'true' : undefined) },
  },
});
