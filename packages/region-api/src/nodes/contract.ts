import { apiError, defineContract, defineRoute, LEADER_OF_REGION } from '@steppe/http';
import { flagParameter, NODE_READ, NODE_WRITE, ONLY_LEADER_OF_REGION, withFilters } from '@steppe/http/internal';
import { FLAG, listOf } from '@steppe/http/schema';
import { READ_ALLOCATION } from '../allocations/contract.js';
import { ALLOCATION } from '../allocations/schemas.js';
import { defineResource } from '../resource.js';
import { CAS } from '../shared/cas-parameter.js';
import { OPTIONAL_PAGES } from '../shared/optional-pages.js';
import { EACH_VARIABLE } from '../variables/contract.js';
import { NODE_ERRORS } from './errors.js';
import { nodeStubOptions } from './node-stub.js';
import { DRAIN_BODY, ELIGIBILITY_BODY, INTRODUCTION_BODY } from './requests.js';
import {
  ALLOCATION_COUNT,
  INTRODUCTION_TOKEN,
  NODE,
  NODE_CHANGED,
  NODE_COUNT,
  NODE_EVICTION,
  NODE_STUB,
} from './schemas.js';

const COMMON = { commonParameters: true, answeredBy: LEADER_OF_REGION } as const;
const INTRODUCTION_PATH = '/v1/acl/identity/client-introduction-token';

/** `/v1/nodes` and `/v1/node/…`: client nodes, their introduction, eligibility, drains and allocations. */
export const NODES_API = defineResource({
  name: 'nodes',
  errors: NODE_ERRORS,
  routes: () => ({
    list: defineContract({
      ...COMMON,
      path: '/v1/nodes',
      methods: ['GET'],
      summary: 'List the client nodes of the region.',
      describes: { query: { os: FLAG, resources: FLAG }, blocks: true, isPaged: true, reply: listOf(NODE_STUB) },
      acl: NODE_READ,
      parameters: nodeStubOptions,
    }),
    count: defineContract({
      ...COMMON,
      path: '/v1/nodes/counts',
      methods: ['GET'],
      summary: 'Count the client nodes in each condition.',
      describes: { blocks: true, reply: listOf(NODE_COUNT) },
      acl: NODE_READ,
    }),
    read: defineContract({
      ...COMMON,
      path: '/v1/node/:id',
      methods: ['GET'],
      summary: 'Read a client node.',
      describes: { blocks: true, reply: NODE },
      acl: NODE_READ,
    }),
    setEligibility: defineContract({
      ...COMMON,
      path: '/v1/node/:id/eligibility',
      methods: ['PUT', 'POST'],
      summary: 'Change the scheduling eligibility of a node.',
      body: ELIGIBILITY_BODY,
      describes: { reply: NODE_CHANGED },
      acl: NODE_WRITE,
    }),
    setDrain: defineContract({
      ...COMMON,
      path: '/v1/node/:id/drain',
      methods: ['PUT', 'POST'],
      summary: 'Start, change or cancel the drain of a node.',
      body: DRAIN_BODY,
      describes: { query: CAS, reply: NODE_CHANGED },
      acl: NODE_WRITE,
    }),
    listAllocations: defineContract({
      ...COMMON,
      path: '/v1/node/:id/allocations',
      methods: ['GET'],
      summary: 'List the allocations of a node in the namespaces that the caller may read.',
      describes: {
        query: {
          ...OPTIONAL_PAGES,
          brief: { ...FLAG, description: 'Replaces each `Job`, which can be large, with `PortRoles`.' },
        },
        blocks: true,
        reply: listOf(ALLOCATION),
      },
      parameters: (query) => ({ brief: flagParameter(query, 'brief') }),
      acl: withFilters(NODE_READ, READ_ALLOCATION),
    }),
    countAllocations: defineContract({
      ...COMMON,
      path: '/v1/steppe/node/:id/allocation-counts',
      methods: ['GET'],
      summary: 'Count the allocations of a node that the caller may read, by job type and status.',
      describes: { blocks: true, reply: listOf(ALLOCATION_COUNT) },
      acl: withFilters(NODE_READ, READ_ALLOCATION),
    }),
    evaluate: defineContract({
      ...COMMON,
      path: '/v1/node/:id/evaluate',
      methods: ['PUT', 'POST'],
      summary: 'Create new evaluations for the jobs on a node.',
      describes: { reply: NODE_CHANGED },
      acl: NODE_WRITE,
    }),
    purge: defineContract({
      ...COMMON,
      path: '/v1/node/:id/purge',
      methods: ['PUT', 'POST'],
      summary: 'Purge a node.',
      describes: { reply: NODE_CHANGED },
      acl: NODE_WRITE,
    }),
    evict: defineContract({
      ...COMMON,
      path: '/v1/node/:id/evict',
      methods: ['PUT', 'POST'],
      summary: 'End the access of a node, given by ID, prefix or name, and list the secrets that it could read.',
      describes: { reply: NODE_EVICTION },
      answeredBy: ONLY_LEADER_OF_REGION,
      acl: withFilters(NODE_WRITE, READ_ALLOCATION, EACH_VARIABLE),
    }),
    createIntroductionToken: defineContract({
      ...COMMON,
      path: INTRODUCTION_PATH,
      methods: ['PUT', 'POST'],
      summary: 'Create a token with which new client nodes can register.',
      body: INTRODUCTION_BODY,
      describes: { reply: INTRODUCTION_TOKEN },
      acl: NODE_WRITE,
    }),
    refuseIntroductionMethod: defineRoute({
      path: INTRODUCTION_PATH,
      methods: ['GET', 'DELETE'],
      summary: 'Refuse the method: introduction tokens are not stored.',
      describes: { isRefused: true },
      acl: undefined,
      handle: () => {
        throw apiError('INVALID_METHOD');
      },
    }),
  }),
});
