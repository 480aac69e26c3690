import { rpcEndpoint, type RpcContribution, type RpcEndpoint, type RpcMethod } from '@steppe/rpc';
import type { CoreStore, WorkerRequestHandler } from '@steppe/scheduler';
import type { Leadership } from '@steppe/state';
import { regionError } from '../errors.js';
import {
  DeploymentReap,
  EvalAck,
  EvalCreate,
  EvalDequeue,
  EvalNack,
  EvalReap,
  EvalReblock,
  EvalUpdate,
  JobBatchDeregister,
  NodeBatchDeregister,
  PlanSubmit,
} from './scheduling-methods.js';

export interface SchedulingEndpointsDeps {
  readonly entrance: WorkerRequestHandler;
  readonly store: CoreStore;
  readonly leadership: Leadership;
}

/** Answers the scheduler workers of other servers. Runs on the leader. */
export class SchedulingEndpoints implements RpcContribution {
  readonly endpoints: readonly RpcEndpoint[];

  constructor({ entrance, store, leadership }: SchedulingEndpointsDeps) {
    const answer = <Request, Reply>(
      method: RpcMethod<Request, Reply>,
      handle: (request: Request, signal: AbortSignal) => Promise<Reply>,
    ): RpcEndpoint =>
      rpcEndpoint(method, async (request, { signal }) => {
        // Calls are not forwarded: the caller looks up the leader itself and retries.
        if (!leadership.isLeader) throw regionError('NO_LEADER');
        return handle(request, signal);
      });
    const done =
      <Request>(handle: (request: Request) => Promise<void>) =>
      async (request: Request): Promise<null> => {
        await handle(request);
        return null;
      };
    this.endpoints = [
      answer(EvalDequeue, async ({ types, ...options }, signal) => ({
        delivery: (await entrance.dequeue(types, { ...options, signal, isStandby: true, isRemote: true })) ?? null,
      })),
      answer(
        EvalAck,
        done(({ evalId, token }) => entrance.ack(evalId, token)),
      ),
      answer(
        EvalNack,
        done(({ evalId, token }) => entrance.nack(evalId, token)),
      ),
      answer(
        EvalUpdate,
        done(({ evaluation, token }) => entrance.updateEval(evaluation, token)),
      ),
      answer(
        EvalCreate,
        done(({ evaluation, token }) => entrance.createEval(evaluation, token)),
      ),
      answer(
        EvalReblock,
        done(({ evaluation, token }) => entrance.reblockEval(evaluation, token)),
      ),
      answer(PlanSubmit, (plan) => entrance.submitPlan(plan)),
      answer(
        EvalReap,
        done(({ evaluationIds, allocationIds }) => store.deleteEvaluations(evaluationIds, allocationIds)),
      ),
      answer(
        JobBatchDeregister,
        done(({ jobs }) => store.deleteJobs(jobs)),
      ),
      answer(
        NodeBatchDeregister,
        done(({ ids }) => store.deleteNodes(ids)),
      ),
      answer(
        DeploymentReap,
        done(async ({ ids }) => store.deleteDeployments(ids)),
      ),
    ];
  }
}
