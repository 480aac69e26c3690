import { apiError, defineContract, inNamespace } from '@steppe/http';
import { flagParameter, inSomeNamespace } from '@steppe/http/internal';
import { FLAG, listOf, NAMESPACE, oneOf } from '@steppe/http/schema';
import { COMMON } from './common-contract.js';
import { JOB_COUNT, JOB_STUB, JOB_WRITTEN, REGISTER_REQUEST } from './schemas.js';
import { VOLUME_CHECKS } from './volume-checks.js';

export const REGISTER_CAPABILITIES = ['submit-job', 'register-job'];
const REGISTER = inSomeNamespace(
  REGISTER_CAPABILITIES,
  `NsOpAnyOf(namespace of the job, submit-job, register-job), ${VOLUME_CHECKS}`,
);

/** Lists, counts and registers jobs. */
export const COLLECTION_ROUTES = {
  list: defineContract({
    ...COMMON,
    path: '/v1/jobs',
    methods: ['GET'],
    summary: 'List jobs.',
    describes: { query: { ...NAMESPACE, meta: FLAG }, blocks: true, isPaged: true, reply: listOf(JOB_STUB) },
    acl: inNamespace('list-jobs'),
    parameters: (query) => ({ meta: flagParameter(query, 'meta') }),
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
    acl: inNamespace('list-jobs'),
    parameters: (query) => ({ isByHealth: isByHealth(query.get('by')) }),
  }),
  register: defineContract({
    ...COMMON,
    path: '/v1/jobs',
    methods: ['PUT', 'POST'],
    summary: 'Register a job; requires permission in its namespace.',
    describes: { query: NAMESPACE, body: REGISTER_REQUEST, reply: JOB_WRITTEN },
    acl: REGISTER,
  }),
  registerById: defineContract({
    ...COMMON,
    path: '/v1/job/:id+',
    methods: ['PUT', 'POST'],
    summary: 'Register the job with this id.',
    describes: { query: NAMESPACE, body: REGISTER_REQUEST, reply: JOB_WRITTEN },
    acl: REGISTER,
  }),
};

/** @throws JOB_REQUEST_INVALID */
function isByHealth(by: string): boolean {
  if (['', 'status', 'health'].includes(by)) return by === 'health';
  throw apiError('JOB_REQUEST_INVALID', 'the parameter "by" must be status or health');
}
