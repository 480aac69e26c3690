import { JOB_WIRE } from '@steppe/domain';
import { ANY_SERVER, defineContract, inNamespace } from '@steppe/http';
import { inSomeNamespace } from '@steppe/http/internal';
import { accepted, NAMESPACE } from '@steppe/http/schema';
import { COMMON } from './common-contract.js';
import { JOB_PLAN, JOB_VALIDATION } from './plan-schemas.js';
import { PARSE_REQUEST } from './request-schemas.js';
import { PLAN_REQUEST, REGISTER_REQUEST } from './schemas.js';

export const PLAN_CAPABILITIES = ['submit-job', 'plan-job'];

/** Checks a job without registering it. */
export const CHECK_ROUTES = {
  validate: defineContract({
    ...COMMON,
    path: '/v1/validate/job',
    methods: ['PUT', 'POST'],
    summary: 'Validate a job.',
    describes: { query: NAMESPACE, body: REGISTER_REQUEST, reply: JOB_VALIDATION },
    acl: inSomeNamespace(['read-job'], 'NsOpAnyOf(namespace of the job, read-job)'),
  }),
  parse: defineContract({
    path: '/v1/jobs/parse',
    methods: ['PUT', 'POST'],
    summary: 'Convert a job file to JSON.',
    describes: { query: NAMESPACE, body: PARSE_REQUEST, reply: accepted(JOB_WIRE) },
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
    describes: { query: NAMESPACE, body: PLAN_REQUEST, reply: JOB_PLAN },
    acl: inSomeNamespace(PLAN_CAPABILITIES, 'NsOpAnyOf(namespace of the job, submit-job, plan-job)'),
  }),
};
