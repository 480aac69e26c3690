import type { AclRule, RequestRequirement } from '@steppe/http';
import { AUTHORITATIVE, checkedByHandler, defineContract, LEADER_OF_REGION, NODE_READ } from '@steppe/http';
import { FLAG, listOf, NAMESPACE } from '@steppe/http/schema';
import { JOB_STUB } from '../jobs/schemas.js';
import { nodeStubOptions } from '../nodes/node-stub.js';
import { NODE_STUB } from '../nodes/schemas.js';
import { defineResource } from '../resource.js';
import { NODE_POOL_ERRORS } from './errors.js';
import { NODE_POOL, NODE_POOL_INPUT } from './schemas.js';

const READ = { commonParameters: true, answeredBy: LEADER_OF_REGION } as const;
const WRITE = { commonParameters: true, answeredBy: AUTHORITATIVE } as const;

const may = (operation: string): RequestRequirement => ({
  label: `PoolOp(name, ${operation})`,
  of: ({ path }) => ({ check: 'PoolOp', pool: path['name'] ?? '', operation }),
});
const rule = (...requires: AclRule['requires']): AclRule => ({ requires, tokenErrors: 'plain' });

/** `/v1/node/pools` and `/v1/node/pool/…`. */
export const NODE_POOLS_API = defineResource({
  name: 'node-pools',
  errors: NODE_POOL_ERRORS,
  routes: () => ({
    list: defineContract({
      ...READ,
      path: '/v1/node/pools',
      methods: ['GET'],
      summary: 'List the node pools that the caller may read.',
      describes: { blocks: true, isPaged: true, reply: listOf(NODE_POOL) },
      acl: checkedByHandler('of each pool PoolOp(name, read)'),
    }),
    upsert: defineContract({
      ...WRITE,
      path: '/v1/node/pools',
      methods: ['PUT', 'POST'],
      summary: 'Create or replace a node pool; requires permission for this pool.',
      describes: { body: NODE_POOL_INPUT },
      acl: { ...checkedByHandler('PoolOp(name, write)'), precheck: () => 'PoolSearch' },
    }),
    read: defineContract({
      ...READ,
      path: '/v1/node/pool/:name',
      methods: ['GET'],
      summary: 'Read a node pool.',
      describes: { blocks: true, reply: NODE_POOL },
      acl: rule(may('read')),
    }),
    upsertByName: defineContract({
      ...WRITE,
      path: '/v1/node/pool/:name',
      methods: ['PUT', 'POST'],
      summary: 'Create or replace the node pool with this name.',
      describes: { body: NODE_POOL_INPUT },
      acl: rule(may('write')),
    }),
    delete: defineContract({
      ...WRITE,
      path: '/v1/node/pool/:name',
      methods: ['DELETE'],
      summary: 'Delete an unused node pool.',
      describes: {},
      acl: rule(may('delete')),
    }),
    jobs: defineContract({
      ...READ,
      path: '/v1/node/pool/:name/jobs',
      methods: ['GET'],
      summary: 'List the jobs of a node pool.',
      describes: { query: NAMESPACE, blocks: true, reply: listOf(JOB_STUB) },
      acl: rule(may('read')),
    }),
    nodes: defineContract({
      ...READ,
      path: '/v1/node/pool/:name/nodes',
      methods: ['GET'],
      summary: 'List the nodes of a node pool.',
      describes: { query: { os: FLAG, resources: FLAG }, blocks: true, reply: listOf(NODE_STUB) },
      acl: rule(...NODE_READ.requires, may('read')),
      parameters: nodeStubOptions,
    }),
  }),
});
