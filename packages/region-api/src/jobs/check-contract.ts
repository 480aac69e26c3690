import { JOB_WIRE } from '@steppe/domain';
import { ANY_SERVER, defineContract, inNamespace } from '@steppe/http';
import { inSomeNamespace, namespacePermission } from '@steppe/http/internal';
import { accepted, NAMESPACE } from '@steppe/http/schema';
import { withCauseFilters } from '../shared/permissions.js';
import { COMMON } from './common-contract.js';
import { PARSE_BODY, PLAN_BODY, VALIDATE_BODY } from './job-requests.js';
import { JOB_PLAN, JOB_VALIDATION } from './plan-schemas.js';

export const VALIDATE_JOB = namespacePermission('namespace of the job', 'read-job');
export const PLAN_JOB = namespacePermission('namespace of the job', 'submit-job', 'plan-job');

/** Checks a job without registering it. */
export const CHECK_ROUTES = {
  validate: defineContract({
    ...COMMON,
    path: '/v1/validate/job',
    methods: ['PUT', 'POST'],
    summary: 'Validate a job.',
    body: VALIDATE_BODY,
    describes: { query: NAMESPACE, reply: JOB_VALIDATION },
    acl: inSomeNamespace(VALIDATE_JOB),
  }),
  parse: defineContract({
    path: '/v1/jobs/parse',
    methods: ['PUT', 'POST'],
    summary: 'Convert a job file to JSON.',
    body: PARSE_BODY,
    describes: { query: NAMESPACE, reply: accepted(JOB_WIRE) },
    commonParameters: true,
    // Parsing needs no state, so any server will do.
    answeredBy: ANY_SERVER,
    acl: inNamespace('parse-job', 'submit-job'),
  }),
  plan: defineContract({
    ...COMMON,
    path: '/v1/job/:id+/plan',
    methods: ['PUT', 'POST'],
    summary: 'Plan the registration of a job.',
    body: PLAN_BODY,
    describes: { query: NAMESPACE, reply: JOB_PLAN },
    acl: withCauseFilters(inSomeNamespace(PLAN_JOB)),
  }),
};
