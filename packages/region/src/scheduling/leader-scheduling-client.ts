import type { Evaluation, JobKey, Plan, PlanResult } from '@steppe/domain';
import type { RpcCallOptions, RpcClient, RpcMethod } from '@steppe/rpc';
import type { Clock } from '@steppe/runtime';
import { AbortScope } from '@steppe/runtime/internal';
import type {
  AwaitIndexOptions,
  CoreState,
  CoreStore,
  Delivery,
  DequeueOptions,
  EvalSource,
  PlannerBackend,
  SchedulingState,
  WorkerRequestHandler,
} from '@steppe/scheduler';
import { SCHEDULER_VERSION } from '@steppe/scheduler/internal';
import type { Leader, Leadership } from '@steppe/state';
import { RPC_HOLD_MS } from '../reads/read-options.js';
import { awaitLeader } from '../leadership/leader-wait.js';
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
import type { StateBackedSchedulingStore } from './state-backed-scheduling-store.js';

export interface LeaderSchedulingClientDeps {
  readonly serverId: string;
  readonly entrance: WorkerRequestHandler;
  readonly store: StateBackedSchedulingStore;
  readonly leadership: Leadership;
  readonly rpc: RpcClient;
  readonly clock: Clock;
}

/** A plan may be queued behind many others. */
const PLAN_TIMEOUT_MS = 120_000;
const CALL_TIMEOUT_MS = 30_000;

/**
 * Connects this server's scheduler workers to the state and the leader: they read the local state, and send all
 * requests to the leader, which may be this server.
 */
export class LeaderSchedulingClient implements EvalSource, PlannerBackend, CoreStore {
  readonly #deps: LeaderSchedulingClientDeps;

  constructor(deps: LeaderSchedulingClientDeps) {
    this.#deps = deps;
  }

  async dequeue(types: readonly string[], options: DequeueOptions): Promise<Delivery | undefined> {
    const { signal, longPollMs: timeoutMs = options.timeoutMs } = options;
    const request = { types, timeoutMs, schedulerVersion: SCHEDULER_VERSION };
    const { delivery } = await this.#call(EvalDequeue, request, {
      here: async (entrance, over = signal) => ({
        delivery: (await entrance.dequeue(types, { ...options, timeoutMs, signal: over })) ?? null,
      }),
      timeoutMs: timeoutMs + CALL_TIMEOUT_MS,
      signal,
      abortOnLeaderChange: true,
    });
    return delivery ?? undefined;
  }

  async ack(evalId: string, token: string): Promise<void> {
    await this.#call(EvalAck, { evalId, token }, { here: (entrance) => entrance.ack(evalId, token).then(nothing) });
  }

  async nack(evalId: string, token: string): Promise<void> {
    await this.#call(EvalNack, { evalId, token }, { here: (entrance) => entrance.nack(evalId, token).then(nothing) });
  }

  stateAt(index: number, options: AwaitIndexOptions): Promise<SchedulingState> {
    return this.#deps.store.stateAt(index, options);
  }

  submitPlan(plan: Plan): Promise<PlanResult> {
    // Other evaluations may wait for this plan, which the next leader will refuse anyway.
    return this.#call(PlanSubmit, plan, {
      here: (entrance) => entrance.submitPlan(plan),
      timeoutMs: PLAN_TIMEOUT_MS,
      abortOnLeaderChange: true,
    });
  }

  async updateEval(evaluation: Evaluation, token: string): Promise<void> {
    const here = (entrance: WorkerRequestHandler) => entrance.updateEval(evaluation, token).then(nothing);
    await this.#call(EvalUpdate, { evaluation, token }, { here });
  }

  async createEval(evaluation: Evaluation, token: string): Promise<void> {
    const here = (entrance: WorkerRequestHandler) => entrance.createEval(evaluation, token).then(nothing);
    await this.#call(EvalCreate, { evaluation, token }, { here, abortOnLeaderChange: true });
  }

  async reblockEval(evaluation: Evaluation, token: string): Promise<void> {
    const here = (entrance: WorkerRequestHandler) => entrance.reblockEval(evaluation, token).then(nothing);
    await this.#call(EvalReblock, { evaluation, token }, { here });
  }

  state(): CoreState {
    return this.#deps.store.state();
  }

  async deleteEvaluations(evaluationIds: readonly string[], allocationIds: readonly string[]): Promise<void> {
    const here = () => this.#deps.store.deleteEvaluations(evaluationIds, allocationIds).then(nothing);
    await this.#call(EvalReap, { evaluationIds, allocationIds }, { here });
  }

  async deleteJobs(jobs: readonly JobKey[]): Promise<void> {
    await this.#call(JobBatchDeregister, { jobs }, { here: () => this.#deps.store.deleteJobs(jobs).then(nothing) });
  }

  async deleteNodes(ids: readonly string[]): Promise<void> {
    await this.#call(NodeBatchDeregister, { ids }, { here: () => this.#deps.store.deleteNodes(ids).then(nothing) });
  }

  async deleteDeployments(ids: readonly string[]): Promise<void> {
    await this.#call(DeploymentReap, { ids }, { here: () => this.#deps.store.deleteDeployments(ids).then(nothing) });
  }

  /** @throws NO_LEADER, and what the leader throws */
  async #call<Request, Reply>(
    method: RpcMethod<Request, Reply>,
    request: Request,
    how: {
      readonly here: (entrance: WorkerRequestHandler, signal?: AbortSignal) => Promise<Reply>;
      readonly timeoutMs?: number;
      readonly signal?: AbortSignal;
      /** Aborts the call when another server becomes the leader. */
      readonly abortOnLeaderChange?: boolean;
    },
  ): Promise<Reply> {
    const { leadership, serverId, entrance, rpc, clock } = this.#deps;
    const { timeoutMs = CALL_TIMEOUT_MS, signal } = how;
    const withSignal = signal === undefined ? {} : { signal };
    const leader = await awaitLeader(leadership, { clock, timeoutMs: RPC_HOLD_MS, ...withSignal });
    const call = (options: RpcCallOptions): Promise<Reply> =>
      leader.id === serverId
        ? how.here(entrance, options.signal)
        : rpc.call(leader.rpcAddress, method, request, { timeoutMs, ...options });
    return how.abortOnLeaderChange === true ? this.#untilLeaderChange(leader, signal, call) : call(withSignal);
  }

  /** Aborts the call when another server becomes the leader, so that an unresponsive server does not block a worker. */
  async #untilLeaderChange<T>(
    leader: Leader,
    signal: AbortSignal | undefined,
    call: (options: RpcCallOptions) => Promise<T>,
  ): Promise<T> {
    const { leadership } = this.#deps;
    const over = new AbortScope({ signals: [signal] });
    const unlisten = leadership.onDidChange(() => {
      const now = leadership.leader();
      if (now !== undefined && now.id !== leader.id) over.abort(regionError('NO_LEADER'));
    });
    try {
      return await call({ signal: over.signal });
    } finally {
      unlisten();
      over.release();
    }
  }
}

const nothing = (): null => null;
