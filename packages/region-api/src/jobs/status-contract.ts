import { defineContract } from '@steppe/http';
import { flagParameter, inRequestedNamespace } from '@steppe/http/internal';
import { FLAG, listOf, NAMESPACE } from '@steppe/http/schema';
import { READ_JOBS } from '../shared/permissions.js';
import { COMMON } from './common-contract.js';
import { SELECTION_BODY } from './job-requests.js';
import { JOB_WITH_STATUSES } from './statuses-schemas.js';

const STATUSES = { ...COMMON, path: '/v1/jobs/statuses', acl: inRequestedNamespace(READ_JOBS) } as const;

/** `/v1/jobs/statuses`: jobs with the status of their allocations, for the job list of Nomad's web UI. */
export const STATUS_ROUTES = {
  listStatuses: defineContract({
    ...STATUSES,
    methods: ['GET'],
    summary: 'List jobs with the status of their allocations, the latest change first.',
    describes: {
      query: { ...NAMESPACE, include_children: FLAG },
      blocks: true,
      isPaged: true,
      reply: listOf(JOB_WITH_STATUSES),
    },
    parameters: (query) => ({ includeChildren: flagParameter(query, 'include_children') }),
  }),
  selectStatuses: defineContract({
    ...STATUSES,
    methods: ['POST'],
    summary: 'Read the status of the allocations of some jobs.',
    body: SELECTION_BODY,
    describes: { query: NAMESPACE, blocks: true, reply: listOf(JOB_WITH_STATUSES) },
  }),
};
