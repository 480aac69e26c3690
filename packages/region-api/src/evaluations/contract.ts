import { defineContract, LEADER_OF_REGION, MANAGEMENT } from '@steppe/http';
import { inRequestedNamespace, namespacePermission, wireBody, withChecks } from '@steppe/http/internal';
import { FILTER, FLAG, listOf, NAMESPACE, PREFIX, TEXT } from '@steppe/http/schema';
import { ALLOCATION_STUB } from '../allocations/schemas.js';
import { defineResource } from '../resource.js';
import { READ_JOBS, withCauseFilters } from '../shared/permissions.js';
import { EVALUATION_ERRORS } from './errors.js';
import { DELETE_REQUEST, DELETE_WIRE, EVALUATION, EVALUATION_COUNT, EVALUATIONS_DELETED } from './schemas.js';

export const READ_EVALUATION = namespacePermission('namespace of the evaluation', 'read-job');
export const DELETE_BODY = wireBody(DELETE_REQUEST, DELETE_WIRE);

const COMMON = { commonParameters: true, answeredBy: LEADER_OF_REGION } as const;
const READ_JOB = inRequestedNamespace(READ_JOBS);
const SELECTION = { ...NAMESPACE, job: TEXT, status: TEXT };

/** `/v1/evaluations` and `/v1/evaluation/…`. */
export const EVALUATIONS_API = defineResource({
  name: 'evaluations',
  errors: EVALUATION_ERRORS,
  routes: () => ({
    list: defineContract({
      ...COMMON,
      path: '/v1/evaluations',
      methods: ['GET'],
      summary: 'List evaluations in order of creation.',
      describes: { query: SELECTION, blocks: true, isPaged: true, reply: listOf(EVALUATION) },
      acl: READ_JOB,
    }),
    delete: defineContract({
      ...COMMON,
      path: '/v1/evaluations',
      methods: ['DELETE'],
      summary: 'Delete evaluations while scheduling is paused.',
      body: DELETE_BODY,
      describes: { reply: EVALUATIONS_DELETED },
      acl: MANAGEMENT,
    }),
    count: defineContract({
      ...COMMON,
      path: '/v1/evaluations/count',
      methods: ['GET'],
      summary: 'Count evaluations.',
      describes: { query: { ...SELECTION, ...PREFIX, ...FILTER }, blocks: true, reply: EVALUATION_COUNT },
      acl: READ_JOB,
    }),
    read: defineContract({
      ...COMMON,
      path: '/v1/evaluation/:id',
      methods: ['GET'],
      summary: 'Read an evaluation.',
      describes: { query: { related: FLAG }, blocks: true, reply: EVALUATION },
      acl: withCauseFilters(withChecks(READ_JOB, READ_EVALUATION)),
    }),
    allocations: defineContract({
      ...COMMON,
      path: '/v1/evaluation/:id/allocations',
      methods: ['GET'],
      summary: 'List the allocations that an evaluation created or changed.',
      describes: { blocks: true, reply: listOf(ALLOCATION_STUB) },
      acl: withChecks(READ_JOB, READ_EVALUATION),
    }),
  }),
});
