import { apiError, defineContract } from '@steppe/http';
import {
  flagParameter,
  inRequestedNamespace,
  inSomeNamespace,
  namespacePermission,
  withChecks,
} from '@steppe/http/internal';
import { FLAG, listOf, NAMESPACE, oneOf, TEXT } from '@steppe/http/schema';
import { LIST_JOBS, READ_JOBS } from '../shared/permissions.js';
import { COMMON } from './common-contract.js';
import { REGISTER_BODY } from './job-requests.js';
import { JOB_COUNT, JOB_STUB, JOB_WRITTEN } from './schemas.js';
import { withVolumeChecks } from './volume-checks.js';

export const REGISTER_JOB = namespacePermission('namespace of the job', 'submit-job', 'register-job');
const REGISTER = withVolumeChecks(inSomeNamespace(REGISTER_JOB));

const BRIEF = {
  brief: {
    ...FLAG,
    description:
      'Leaves out what a job can make large: `Datacenters`, the groups of `JobSummary`, and all of `Meta` except `meta_keys`.',
  },
  meta_keys: {
    ...TEXT,
    description:
      'With `brief` and `meta`: the keys to list, separated by commas. A value above 16 Ki characters is left out.',
  },
};

/** Lists, counts and registers jobs. */
export const COLLECTION_ROUTES = {
  list: defineContract({
    ...COMMON,
    path: '/v1/jobs',
    methods: ['GET'],
    summary: 'List jobs.',
    describes: { query: { ...NAMESPACE, meta: FLAG, ...BRIEF }, blocks: true, isPaged: true, reply: listOf(JOB_STUB) },
    acl: withChecks(
      inRequestedNamespace(LIST_JOBS),
      READ_JOBS.labeled((check) => `for a filter on fields that the list lacks ${check}`),
    ),
    parameters: (query) => ({
      meta: flagParameter(query, 'meta'),
      brief: flagParameter(query, 'brief'),
      metaKeys: query.get('meta_keys'),
    }),
  }),
  count: defineContract({
    ...COMMON,
    path: '/v1/jobs/counts',
    methods: ['GET'],
    summary: 'Count the jobs of each status.',
    describes: {
      query: {
        ...NAMESPACE,
        by: {
          ...oneOf('status', 'health'),
          description: 'By `health`, launched jobs do not count. Default: `status`.',
        },
      },
      blocks: true,
      reply: listOf(JOB_COUNT),
    },
    acl: inRequestedNamespace(LIST_JOBS),
    parameters: (query) => ({ isByHealth: isByHealth(query.get('by')) }),
  }),
  register: defineContract({
    ...COMMON,
    path: '/v1/jobs',
    methods: ['PUT', 'POST'],
    summary: 'Register a job; requires permission in its namespace.',
    body: REGISTER_BODY,
    describes: { query: NAMESPACE, reply: JOB_WRITTEN },
    acl: REGISTER,
  }),
  registerById: defineContract({
    ...COMMON,
    path: '/v1/job/:id+',
    methods: ['PUT', 'POST'],
    summary: 'Register the job with this id.',
    body: REGISTER_BODY,
    describes: { query: NAMESPACE, reply: JOB_WRITTEN },
    acl: REGISTER,
  }),
};

/** @throws JOB_REQUEST_INVALID */
function isByHealth(by: string): boolean {
  if (['', 'status', 'health'].includes(by)) return by === 'health';
  throw apiError('JOB_REQUEST_INVALID', 'the parameter "by" must be status or health');
}
