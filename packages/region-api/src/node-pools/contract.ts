import { NODE_POOL_WIRE } from '@steppe/domain';
import { defineContract, LEADER_OF_REGION, type AclRule, type RequestRequirement } from '@steppe/http';
import { AUTHORITATIVE, checkedLater, NODE_READ, Permission, wireBody, withFilters } from '@steppe/http/internal';
import { FLAG, listOf, NAMESPACE } from '@steppe/http/schema';
import { JOB_STUB } from '../jobs/schemas.js';
import { nodeStubOptions } from '../nodes/node-stub.js';
import { NODE_STUB } from '../nodes/schemas.js';
import { defineResource } from '../resource.js';
import { LIST_JOBS } from '../shared/permissions.js';
import { NODE_POOL_ERRORS } from './errors.js';
import { NODE_POOL, NODE_POOL_INPUT } from './schemas.js';

const READ = { commonParameters: true, answeredBy: LEADER_OF_REGION } as const;
const WRITE = { commonParameters: true, answeredBy: AUTHORITATIVE } as const;

const poolPermission = (operation: string): Permission<string> =>
  new Permission((pool: string) => ({ check: 'PoolOp', pool, operation }), 'name');

export const READ_POOL = poolPermission('read');
export const WRITE_POOL = poolPermission('write');
const DELETE_POOL = poolPermission('delete');
export const POOL_BODY = wireBody(NODE_POOL_INPUT, NODE_POOL_WIRE, { name: 'NodePool' });

const may = (permission: Permission<string>): RequestRequirement =>
  permission.required(({ path }) => path['name'] ?? '');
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
      acl: checkedLater(READ_POOL.labeled((check) => `of each pool ${check}`)),
    }),
    upsert: defineContract({
      ...WRITE,
      path: '/v1/node/pools',
      methods: ['PUT', 'POST'],
      summary: 'Create or replace a node pool; requires permission for this pool.',
      body: POOL_BODY,
      describes: {},
      acl: { ...checkedLater(WRITE_POOL), precheck: () => 'PoolSearch' },
    }),
    read: defineContract({
      ...READ,
      path: '/v1/node/pool/:name',
      methods: ['GET'],
      summary: 'Read a node pool.',
      describes: { blocks: true, reply: NODE_POOL },
      acl: rule(may(READ_POOL)),
    }),
    upsertByName: defineContract({
      ...WRITE,
      path: '/v1/node/pool/:name',
      methods: ['PUT', 'POST'],
      summary: 'Create or replace the node pool with this name.',
      body: POOL_BODY,
      describes: {},
      acl: { ...rule(may(WRITE_POOL)), handlerChecks: [WRITE_POOL] },
    }),
    delete: defineContract({
      ...WRITE,
      path: '/v1/node/pool/:name',
      methods: ['DELETE'],
      summary: 'Delete an unused node pool.',
      describes: {},
      acl: rule(may(DELETE_POOL)),
    }),
    jobs: defineContract({
      ...READ,
      path: '/v1/node/pool/:name/jobs',
      methods: ['GET'],
      summary: 'List the jobs of a node pool.',
      describes: { query: NAMESPACE, blocks: true, reply: listOf(JOB_STUB) },
      acl: withFilters(rule(may(READ_POOL)), LIST_JOBS),
    }),
    nodes: defineContract({
      ...READ,
      path: '/v1/node/pool/:name/nodes',
      methods: ['GET'],
      summary: 'List the nodes of a node pool.',
      describes: { query: { os: FLAG, resources: FLAG }, blocks: true, reply: listOf(NODE_STUB) },
      acl: rule(...NODE_READ.requires, may(READ_POOL)),
      parameters: nodeStubOptions,
    }),
  }),
});
