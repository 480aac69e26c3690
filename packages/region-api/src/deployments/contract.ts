import { defineContract, defineRoute, LEADER_OF_REGION, type RouteContract } from '@steppe/http';
import {
  checkedLater,
  inRequestedNamespace,
  inSomeNamespace,
  namespacePermission,
  withChecks,
  type Permission,
  type RequestBody,
} from '@steppe/http/internal';
import { listOf, NAMESPACE } from '@steppe/http/schema';
import { ALLOCATION_STUB } from '../allocations/schemas.js';
import { VOLUME_CHECKS } from '../jobs/volume-checks.js';
import { defineResource } from '../resource.js';
import { READ_JOBS } from '../shared/permissions.js';
import { HEALTH_BODY, PAUSE_BODY, PROMOTE_BODY, UNBLOCK_BODY } from './deployment-requests.js';
import { DEPLOYMENT_ERRORS, deploymentError } from './errors.js';
import { DEPLOYMENT, DEPLOYMENT_CHANGED } from './schemas.js';

const COMMON = { methods: ['GET'], commonParameters: true, answeredBy: LEADER_OF_REGION } as const;

const inDeploymentNamespace = (...capabilities: readonly string[]): Permission<string> =>
  namespacePermission('namespace of the deployment', ...capabilities);

export const READ_DEPLOYMENT = inDeploymentNamespace('read-job');
export const WRITE_DEPLOYMENT = {
  promote: inDeploymentNamespace('submit-job', 'promote-deployment'),
  pause: inDeploymentNamespace('submit-job', 'pause-deployment'),
  fail: inDeploymentNamespace('submit-job', 'fail-deployment'),
  'allocation-health': inDeploymentNamespace('submit-job', 'set-alloc-health-deployment'),
  unblock: inDeploymentNamespace('submit-job', 'unblock-deployment'),
} as const;

/** A write of a deployment, as its path names it. */
export type DeploymentAction = keyof typeof WRITE_DEPLOYMENT;

/** `/v1/deployments` and `/v1/deployment/…`. */
export const DEPLOYMENTS_API = defineResource({
  name: 'deployments',
  errors: DEPLOYMENT_ERRORS,
  routes: () => ({
    list: defineContract({
      ...COMMON,
      path: '/v1/deployments',
      summary: 'List deployments in order of creation.',
      describes: { query: NAMESPACE, blocks: true, isPaged: true, reply: listOf(DEPLOYMENT) },
      acl: inRequestedNamespace(READ_JOBS),
    }),
    withoutId: defineRoute({
      ...COMMON,
      path: '/v1/deployment/',
      summary: 'Refuse an empty deployment id.',
      describes: { isRefused: true },
      acl: inRequestedNamespace(READ_JOBS),
      handle: () => {
        throw deploymentError('DEPLOYMENT_ID_EMPTY');
      },
    }),
    read: defineContract({
      ...COMMON,
      path: '/v1/deployment/:id',
      summary: 'Read a deployment.',
      describes: { blocks: true, reply: DEPLOYMENT },
      acl: checkedLater(READ_DEPLOYMENT),
    }),
    allocations: defineContract({
      ...COMMON,
      path: '/v1/deployment/allocations/:id',
      summary: 'List the allocations of a deployment.',
      describes: { blocks: true, reply: listOf(ALLOCATION_STUB) },
      acl: checkedLater(READ_DEPLOYMENT),
    }),
    promote: writeContract('promote', { summary: 'Promote the canaries of a deployment.', body: PROMOTE_BODY }),
    pause: writeContract('pause', { summary: 'Pause or resume a deployment.', body: PAUSE_BODY }),
    fail: writeContract('fail', { summary: 'Mark a deployment as failed.', reverts: true }),
    setHealth: writeContract('allocation-health', {
      summary: 'Set the health of allocations of a deployment.',
      body: HEALTH_BODY,
      reverts: true,
    }),
    unblock: writeContract('unblock', {
      summary: 'Do nothing: only deployments of several regions can be blocked.',
      body: UNBLOCK_BODY,
    }),
  }),
});

interface WriteDescription {
  readonly summary: string;
  readonly body?: RequestBody<unknown>;
  /** Whether the write can fail the deployment, which may revert its job to an earlier version. */
  readonly reverts?: boolean;
}

function writeContract(
  action: DeploymentAction,
  { reverts = false, ...description }: WriteDescription,
): RouteContract<undefined> {
  const rule = inSomeNamespace(WRITE_DEPLOYMENT[action]);
  return defineContract({
    ...COMMON,
    path: `/v1/deployment/${action}/:id`,
    methods: ['PUT', 'POST'],
    ...description,
    describes: { reply: DEPLOYMENT_CHANGED },
    acl: reverts
      ? withChecks(rule, ...VOLUME_CHECKS.map(({ of, label }) => ({ of, label: `for a revert ${label}` })))
      : rule,
  });
}
