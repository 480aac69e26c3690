import { JOB_WIRE } from '@steppe/domain';
import { defineContract, inNamespace, type AclRule } from '@steppe/http';
import { anyOf, namespaceOf } from '@steppe/http/internal';
import { ALL, FLAG, INTEGER, listOf, NAMESPACE, written } from '@steppe/http/schema';
import { parseGoBool } from '@steppe/values';
import { ALLOCATION_STUB } from '../allocations/schemas.js';
import { EVALUATION } from '../evaluations/schemas.js';
import { SERVICE } from '../services/schemas.js';
import { OPTIONAL_PAGES } from '../shared/optional-pages.js';
import { withCauseFilters } from '../shared/permissions.js';
import { COMMON } from './common-contract.js';
import { EVALUATE_BODY, REVERT_BODY, SCALE_BODY } from './job-requests.js';
import { JOB_ACTION, JOB_SCALE, JOB_SOURCE, JOB_SUMMARY, JOB_WRITTEN } from './schemas.js';
import { withVolumeChecks } from './volume-checks.js';

const READ_JOB = inNamespace('read-job');
const REVERT = withVolumeChecks(inNamespace('submit-job', 'revert-job'));
const EVALUATE = inNamespace('submit-job', 'evaluate-job');
const SCALE = withVolumeChecks(inNamespace('scale-job', 'submit-job'));
const SCALE_STATUS = inNamespace('read-job', 'read-job-scaling');
const PURGING = ['submit-job', 'purge-job'];
const STOPPING = 'deregister-job';
/** Purging a job requires stronger permissions than stopping it. */
const DEREGISTER: AclRule = {
  requires: [
    {
      label: `NsOpAnyOf(namespace, ${PURGING.join(', ')}, without purge also ${STOPPING})`,
      of: ({ query }) => {
        const isPurge = parseGoBool(query.get('purge')) === true;
        return anyOf(namespaceOf(query), isPurge ? PURGING : [...PURGING, STOPPING]);
      },
    },
  ],
  tokenErrors: 'plain',
};

/** `/v1/job/:id` and the paths below it. Ids may contain slashes, percent-encoded or not. */
export const JOB_ROUTES = {
  read: defineContract({
    ...COMMON,
    path: '/v1/job/:id+',
    methods: ['GET'],
    summary: 'Read a job.',
    describes: { query: NAMESPACE, blocks: true, reply: written(JOB_WIRE) },
    acl: READ_JOB,
  }),
  deregister: defineContract({
    ...COMMON,
    path: '/v1/job/:id+',
    methods: ['DELETE'],
    summary: 'Stop or purge a job.',
    describes: {
      query: { ...NAMESPACE, purge: FLAG, eval_priority: INTEGER, no_shutdown_delay: FLAG },
      reply: JOB_WRITTEN,
    },
    acl: DEREGISTER,
  }),
  allocations: defineContract({
    ...COMMON,
    path: '/v1/job/:id+/allocations',
    methods: ['GET'],
    summary: 'List the allocations of a job.',
    describes: { query: { ...NAMESPACE, ...ALL }, blocks: true, reply: listOf(ALLOCATION_STUB) },
    acl: READ_JOB,
  }),
  evaluations: defineContract({
    ...COMMON,
    path: '/v1/job/:id+/evaluations',
    methods: ['GET'],
    summary: 'List the evaluations of a job.',
    describes: { query: { ...NAMESPACE, ...OPTIONAL_PAGES }, blocks: true, reply: listOf(EVALUATION) },
    acl: withCauseFilters(READ_JOB),
  }),
  summary: defineContract({
    ...COMMON,
    path: '/v1/job/:id+/summary',
    methods: ['GET'],
    summary: 'Count the allocations of a job by group and status.',
    describes: { query: NAMESPACE, blocks: true, reply: JOB_SUMMARY },
    acl: READ_JOB,
  }),
  submission: defineContract({
    ...COMMON,
    path: '/v1/job/:id+/submission',
    methods: ['GET'],
    summary: 'Read the source of a job version.',
    describes: {
      query: { ...NAMESPACE, version: { type: 'integer', minimum: 0 } },
      blocks: true,
      reply: JOB_SOURCE,
    },
    acl: READ_JOB,
  }),
  services: defineContract({
    ...COMMON,
    path: '/v1/job/:id+/services',
    methods: ['GET'],
    summary: 'List the instances of the services of a job.',
    describes: { query: NAMESPACE, blocks: true, reply: listOf(SERVICE) },
    acl: READ_JOB,
  }),
  actions: defineContract({
    ...COMMON,
    path: '/v1/job/:id+/actions',
    methods: ['GET'],
    summary: 'List the actions of the tasks of a job.',
    describes: { query: NAMESPACE, blocks: true, reply: listOf(JOB_ACTION) },
    acl: READ_JOB,
  }),
  evaluate: defineContract({
    ...COMMON,
    path: '/v1/job/:id+/evaluate',
    methods: ['PUT', 'POST'],
    summary: 'Create a new evaluation for a job.',
    body: EVALUATE_BODY,
    describes: { query: NAMESPACE, reply: JOB_WRITTEN },
    acl: EVALUATE,
  }),
  revert: defineContract({
    ...COMMON,
    path: '/v1/job/:id+/revert',
    methods: ['PUT', 'POST'],
    summary: 'Revert a job to an older version.',
    body: REVERT_BODY,
    describes: { query: NAMESPACE, reply: JOB_WRITTEN },
    acl: REVERT,
  }),
  scale: defineContract({
    ...COMMON,
    path: '/v1/job/:id+/scale',
    methods: ['PUT', 'POST'],
    summary: 'Change the count of a group.',
    body: SCALE_BODY,
    describes: { query: NAMESPACE, reply: JOB_WRITTEN },
    acl: SCALE,
  }),
  scaleStatus: defineContract({
    ...COMMON,
    path: '/v1/job/:id+/scale',
    methods: ['GET'],
    summary: 'Read the desired and actual counts of the groups of a job, and their scaling events.',
    describes: { query: NAMESPACE, blocks: true, reply: JOB_SCALE },
    acl: SCALE_STATUS,
  }),
};
