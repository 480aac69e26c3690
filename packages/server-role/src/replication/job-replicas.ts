import { NAMESPACE_WIRE, NODE_POOL_WIRE } from '@steppe/domain';
import { BUILT_IN_NODE_POOLS, DEFAULT_NAMESPACE } from '@steppe/domain/internal';
import {
  contentsOfNamespace,
  deleteManyUploads,
  deleteUploadsOf,
  TableReplica,
  usersOfPool,
  type Replica,
} from '@steppe/region/internal';
import { NAMESPACES, NODE_POOLS } from '@steppe/state/internal';
import { encodeJson } from '@steppe/values';

/**
 * Content for comparison, because these rows have no hash. Indexes are left out, because they differ between regions.
 */
const contentOf = (wire: object): string => encodeJson({ ...wire, CreateIndex: 0, ModifyIndex: 0 });

/** Namespaces and node pools, which all regions share. */
export const JOB_REPLICAS: readonly Replica[] = [
  new TableReplica({
    what: 'namespaces',
    table: NAMESPACES,
    listPath: '/v1/namespaces',
    decode: (value) => NAMESPACE_WIRE.decode(value, 'Namespace'),
    fetchPath: undefined,
    hashOf: (namespace) => contentOf(NAMESPACE_WIRE.encode(namespace)),
    isShared: () => true,
    isUsed: (reader, name) => name === DEFAULT_NAMESPACE || contentsOfNamespace(reader, name).length > 0,
    beforeDelete: async (...given) => void (await deleteManyUploads(...given)),
    onDelete: deleteUploadsOf,
  }),
  new TableReplica({
    what: 'node pools',
    table: NODE_POOLS,
    listPath: '/v1/node/pools',
    decode: (value) => NODE_POOL_WIRE.decode(value, 'NodePool'),
    fetchPath: undefined,
    hashOf: (pool) => contentOf(NODE_POOL_WIRE.encode(pool)),
    // Each version defines its own built-in node pools.
    isShared: ({ name }) => !BUILT_IN_NODE_POOLS.includes(name),
    isUsed: (reader, name) => usersOfPool(reader, name) !== undefined,
  }),
];
