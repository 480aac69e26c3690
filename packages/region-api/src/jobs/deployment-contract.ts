import { defineContract, inNamespace } from '@steppe/http';
import { ALL, listOf, NAMESPACE, orNull } from '@steppe/http/schema';
import { DEPLOYMENT } from '../deployments/schemas.js';
import { OPTIONAL_PAGES } from '../shared/optional-pages.js';
import { COMMON } from './common-contract.js';

const READ_JOB = inNamespace('read-job');

/** `/v1/job/:id/deployment` and `/v1/job/:id/deployments`. */
export const DEPLOYMENT_ROUTES = {
  latestDeployment: defineContract({
    ...COMMON,
    path: '/v1/job/:id+/deployment',
    methods: ['GET'],
    summary: 'Read the newest deployment of a job.',
    describes: { query: NAMESPACE, blocks: true, reply: orNull(DEPLOYMENT) },
    acl: READ_JOB,
  }),
  deployments: defineContract({
    ...COMMON,
    path: '/v1/job/:id+/deployments',
    methods: ['GET'],
    summary: 'List the deployments of a job.',
    describes: { query: { ...NAMESPACE, ...ALL, ...OPTIONAL_PAGES }, blocks: true, reply: listOf(DEPLOYMENT) },
    acl: READ_JOB,
  }),
};
