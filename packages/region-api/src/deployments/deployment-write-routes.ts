import { isActiveDeployment } from '@steppe/domain';
import type { AnyHttpRoute, HttpRouteContribution } from '@steppe/http';
import { anyOf, decidedLater, defineRoute, json, LEADER_OF_REGION } from '@steppe/http';
import type { Shape } from '@steppe/http/schema';
import type { Deployments, DeploymentWrite, JobAuthor } from '@steppe/region';
import { regionError } from '@steppe/region';
import type { StateStore } from '@steppe/state';
import { DEPLOYMENTS } from '@steppe/state';
import { asAuthor, VOLUME_RIGHTS } from '../jobs/job-author.js';
import {
  decodeHealth,
  decodePause,
  decodePromote,
  demandUnblock,
  HEALTH_REQUEST,
  PAUSE_REQUEST,
  PROMOTE_REQUEST,
  UNBLOCK_REQUEST,
} from './deployment-requests.js';
import { deploymentIdOf } from './deployments-routes.js';
import { DEPLOYMENT_CHANGED } from './schemas.js';

export interface DeploymentWriteRoutesDeps {
  readonly state: () => StateStore;
  readonly deployments: () => Deployments;
}

interface WriteRoute<Request> {
  readonly name: string;
  readonly summary: string;
  /** Describes the body; absent if there is none. */
  readonly body?: Shape;
  /** Allows this write alone; `submit-job` allows all of them. */
  readonly capability: string;
  /** Whether the write can fail the deployment, which may register an earlier version of its job. */
  readonly reverts?: boolean;
  readonly decode: (body: Buffer, id: string) => Request;
  readonly write: (id: string, request: Request, author: JobAuthor) => Promise<DeploymentWrite>;
}

const NOTHING_WRITTEN: DeploymentWrite = {
  evalId: '',
  evalCreateIndex: 0,
  deploymentModifyIndex: 0,
  revertedJobVersion: undefined,
  index: 0,
};

/** Writes of `/v1/deployment/…`. */
export class DeploymentWriteRoutes implements HttpRouteContribution {
  readonly routes: readonly AnyHttpRoute[];
  readonly #deps: DeploymentWriteRoutesDeps;

  constructor(deps: DeploymentWriteRoutesDeps) {
    this.#deps = deps;
    const { deployments } = deps;
    this.routes = [
      this.#route({
        name: 'promote',
        summary: 'Promote the canaries of a deployment.',
        body: PROMOTE_REQUEST,
        capability: 'promote-deployment',
        decode: decodePromote,
        write: (id, options) => deployments().promote(id, options),
      }),
      this.#route({
        name: 'pause',
        summary: 'Pause or resume a deployment.',
        body: PAUSE_REQUEST,
        capability: 'pause-deployment',
        decode: decodePause,
        write: (id, isPaused) => deployments().pause(id, isPaused),
      }),
      this.#route({
        name: 'fail',
        summary: 'Mark a deployment as failed.',
        capability: 'fail-deployment',
        reverts: true,
        decode: () => undefined,
        write: (id, _, author) => deployments().fail(id, author),
      }),
      this.#route({
        name: 'allocation-health',
        summary: 'Set the health of allocations of a deployment.',
        body: HEALTH_REQUEST,
        capability: 'set-alloc-health-deployment',
        reverts: true,
        decode: decodeHealth,
        write: (id, options, author) => deployments().setHealth(id, options, author),
      }),
      this.#route({
        name: 'unblock',
        summary: 'Do nothing: only deployments of several regions can be blocked.',
        body: UNBLOCK_REQUEST,
        capability: 'unblock-deployment',
        decode: demandUnblock,
        write: async (id) => {
          const deployment = deps.state().snapshot().get(DEPLOYMENTS, id);
          if (deployment !== undefined && isActiveDeployment(deployment)) return NOTHING_WRITTEN;
          throw regionError('DEPLOYMENT_REFUSED', "can't unblock terminal deployment");
        },
      }),
    ];
  }

  #route<Request>({
    name,
    summary,
    body,
    capability,
    reverts = false,
    decode,
    write,
  }: WriteRoute<Request>): AnyHttpRoute {
    const rights = ['submit-job', capability];
    return defineRoute({
      path: `/v1/deployment/${name}/:id`,
      methods: ['PUT', 'POST'],
      summary,
      describes: { ...(body === undefined ? {} : { body }), reply: DEPLOYMENT_CHANGED },
      commonParameters: true,
      answeredBy: LEADER_OF_REGION,
      acl: decidedLater(
        `NsOpAnyOf(namespace of the deployment, ${rights.join(', ')})${reverts ? `, for a revert ${VOLUME_RIGHTS}` : ''}`,
      ),
      handle: async (request) => {
        const id = deploymentIdOf(request);
        const decoded = decode(await request.body(), id);
        const deployment = this.#deps.state().snapshot().get(DEPLOYMENTS, id);
        if (deployment === undefined) throw regionError('DEPLOYMENT_NOT_FOUND');
        await request.demand(anyOf(deployment.namespace, rights));
        const { index, ...written } = await asAuthor(request, (author) => write(id, decoded, author));
        return json(
          {
            EvalID: written.evalId,
            EvalCreateIndex: written.evalCreateIndex,
            DeploymentModifyIndex: written.deploymentModifyIndex,
            RevertedJobVersion: written.revertedJobVersion ?? null,
            Index: index,
          },
          { 'X-Nomad-Index': `${index}` },
        );
      },
    });
  }
}
