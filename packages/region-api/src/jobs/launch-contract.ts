import { defineContract, inNamespace } from '@steppe/http';
import { NAMESPACE, TEXT } from '@steppe/http/schema';
import { COMMON } from './common-contract.js';
import { DISPATCH_BODY, PAYLOAD_BODY } from './job-requests.js';
import { DISPATCHED, FORCED } from './schemas.js';
import { withVolumeChecks } from './volume-checks.js';

const DISPATCH = {
  ...NAMESPACE,
  idempotency_token: { ...TEXT, description: 'A second request with the same text launches nothing.' },
};

/** Launches periodic and parameterized jobs. */
export const LAUNCH_ROUTES = {
  forcePeriodic: defineContract({
    ...COMMON,
    path: '/v1/job/:id+/periodic/force',
    methods: ['PUT', 'POST'],
    summary: 'Launch a periodic job now.',
    describes: { query: NAMESPACE, reply: FORCED },
    acl: withVolumeChecks(inNamespace('dispatch-job', 'submit-job', 'force-periodic-job')),
  }),
  dispatch: defineContract({
    ...COMMON,
    path: '/v1/job/:id+/dispatch',
    methods: ['PUT', 'POST'],
    summary: 'Run a parameterized job with a payload and metadata.',
    body: DISPATCH_BODY,
    describes: { query: DISPATCH, reply: DISPATCHED },
    acl: withVolumeChecks(inNamespace('dispatch-job')),
  }),
  dispatchPayload: defineContract({
    ...COMMON,
    path: '/v1/job/:id+/dispatch/payload',
    methods: ['PUT', 'POST'],
    summary: 'Run a parameterized job with the body of the request as its payload.',
    body: PAYLOAD_BODY,
    describes: { query: DISPATCH, reply: DISPATCHED },
    acl: withVolumeChecks(inNamespace('dispatch-job')),
  }),
};
