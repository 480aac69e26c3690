import type { RouteContract } from '@steppe/http';
import { checkedByHandler, defineContract, defineRoute, inNamespace, LEADER_OF_REGION } from '@steppe/http';
import { inSomeNamespace } from '@steppe/http/internal';
import type { Shape } from '@steppe/http/schema';
import { listOf, NAMESPACE } from '@steppe/http/schema';
import { ALLOCATION_STUB } from '../allocations/schemas.js';
import { VOLUME_CHECKS } from '../jobs/volume-checks.js';
import { defineResource } from '../resource.js';
import type { DeploymentAction } from './capabilities.js';
import { capabilitiesFor } from './capabilities.js';
import { DEPLOYMENT_ERRORS, deploymentError } from './errors.js';
import { HEALTH_REQUEST, PAUSE_REQUEST, PROMOTE_REQUEST, UNBLOCK_REQUEST } from './request-schemas.js';
import { DEPLOYMENT, DEPLOYMENT_CHANGED } from './schemas.js';

const COMMON = { methods: ['GET'], commonParameters: true, answeredBy: LEADER_OF_REGION } as const;
const READ_JOB = inNamespace('read-job');
const READ_ONE = checkedByHandler('NsOpAnyOf(namespace of the deployment, read-job)');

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
      acl: READ_JOB,
    }),
    withoutId: defineRoute({
      ...COMMON,
      path: '/v1/deployment/',
      summary: 'Refuse an empty deployment id.',
      describes: { isRefused: true },
      acl: READ_JOB,
      handle: () => {
        throw deploymentError('DEPLOYMENT_ID_EMPTY');
      },
    }),
    read: defineContract({
      ...COMMON,
      path: '/v1/deployment/:id',
      summary: 'Read a deployment.',
      describes: { blocks: true, reply: DEPLOYMENT },
      acl: READ_ONE,
    }),
    allocations: defineContract({
      ...COMMON,
      path: '/v1/deployment/allocations/:id',
      summary: 'List the allocations of a deployment.',
      describes: { blocks: true, reply: listOf(ALLOCATION_STUB) },
      acl: READ_ONE,
    }),
    promote: writeContract('promote', { summary: 'Promote the canaries of a deployment.', body: PROMOTE_REQUEST }),
    pause: writeContract('pause', { summary: 'Pause or resume a deployment.', body: PAUSE_REQUEST }),
    fail: writeContract('fail', { summary: 'Mark a deployment as failed.', reverts: true }),
    setHealth: writeContract('allocation-health', {
      summary: 'Set the health of allocations of a deployment.',
      body: HEALTH_REQUEST,
      reverts: true,
    }),
    unblock: writeContract('unblock', {
      summary: 'Do nothing: only deployments of several regions can be blocked.',
      body: UNBLOCK_REQUEST,
    }),
  }),
});

interface WriteDescription {
  readonly summary: string;
  readonly body?: Shape;
  /** Whether the write can fail the deployment, which may revert its job to an earlier version. */
  readonly reverts?: boolean;
}

function writeContract(
  action: DeploymentAction,
  { summary, body, reverts = false }: WriteDescription,
): RouteContract<undefined> {
  const check = `NsOpAnyOf(namespace of the deployment, ${capabilitiesFor(action).join(', ')})`;
  return {
    ...COMMON,
    path: `/v1/deployment/${action}/:id`,
    methods: ['PUT', 'POST'],
    summary,
    describes: { ...(body === undefined ? {} : { body }), reply: DEPLOYMENT_CHANGED },
    acl: inSomeNamespace(capabilitiesFor(action), reverts ? `${check}, for a revert ${VOLUME_CHECKS}` : check),
  };
}
