import type { Evaluation, Plan } from '@steppe/domain';
import type { CsiCall, CsiResult } from '@steppe/domain/csi/internal';
import { silentLogger, sleep, type LogFields, type Logger } from '@steppe/runtime';
import { SeededRandom } from '@steppe/runtime/simulation';
import type { PlannerBackend } from '@steppe/scheduler';
import {
  ALLOCATIONS,
  EngineStateStore,
  EVALUATIONS,
  imageOf,
  imagePieces,
  NODES,
  type Commit,
  type Mutation,
  type StateImage,
  type StateSnapshot,
} from '@steppe/state';
import { StorageSystem } from './csi/storage-system.js';
import type { ModelNode } from './model-node.js';
import type { ModelTask } from './model-task.js';
import type { Network } from './network.js';
import { Server } from './server.js';
import { MINUTE, RegionTime, SECOND } from './time.js';

export interface RegionObserver {
  didCommit(commit: Commit, before: StateSnapshot): void;
  /** @param basis - the state that the worker has read */
  didPlan(plan: Plan, basis: StateSnapshot): void;
  /** Called for an evaluation that has changed no allocation. */
  didEvaluate(evaluation: Evaluation, basis: StateSnapshot): void;
  didUseStorage(event: string): void;
  didLog(level: 'debug' | 'error', message: string, fields?: LogFields): void;
}

/** Long enough for several steps, and within the age that a plan may have. */
const DELAY_MS = 2 * SECOND;
const KEPT_STATES = 200;

/** A leader and its nodes in virtual time. The first error of its observer ends the run. */
export class Region implements Network {
  readonly time = new RegionTime();
  readonly nodes = new Map<string, ModelNode>();
  readonly storage: StorageSystem = new StorageSystem(this);
  /** What is to take long the next time that it happens. */
  readonly delays = new Set<'delay-plan' | 'delay-commit'>();
  leader: Server | undefined;
  electedAtMs = 0;
  maxCommitMs = 4;
  readonly #random: SeededRandom;
  readonly #observer: RegionObserver;
  /** Ends the calls in flight. */
  readonly #calls = new Set<(result: undefined) => void>();
  /** The last states, the newest first. */
  #states: readonly StateSnapshot[] = [];
  #server: Server;

  constructor(seed: number, observer: RegionObserver) {
    this.#random = new SeededRandom(seed);
    this.#observer = observer;
    this.#server = this.#newServer({ index: 1, tables: new Map() });
    this.time.clock.setTicker(30 * MINUTE, () => this.#pollDisconnected());
  }

  get state(): StateSnapshot {
    return this.#server.get(EngineStateStore).snapshot();
  }

  get nowMs(): number {
    return this.time.clock.now();
  }

  /** The tasks that run, whatever the servers know. */
  get runningTasks(): readonly ModelTask[] {
    return [...this.nodes.values()].flatMap(({ tasks }) =>
      [...tasks.values()].filter(({ status }) => status === 'running'),
    );
  }

  delayMs(maxMs: number): number {
    return Math.ceil(this.#random.next() * maxMs);
  }

  didUseStorage(event: string): void {
    this.#observe(() => this.#observer.didUseStorage(event));
  }

  wait(ms: number): Promise<void> {
    return this.time.clock.advance(ms);
  }

  call<T>(call: (server: Server) => Promise<T>): Promise<T | undefined> {
    return new Promise((resolve, reject) => {
      const reply = call(this.#server);
      this.#calls.add(resolve);
      void reply.then(resolve, reject).then(() => this.#calls.delete(resolve));
    });
  }

  /** Calls the leader, and lets time pass until it answers. */
  async request<T>(call: (server: Server) => T | Promise<T>): Promise<T> {
    const progress = { isDone: false };
    const reply = Promise.resolve(call(this.#server));
    void Promise.allSettled([reply]).then(() => (progress.isDone = true));
    for (let ms = 0; !progress.isDone; ms += 1) await this.wait(ms);
    return reply;
  }

  async start(): Promise<void> {
    this.electedAtMs = this.nowMs;
    let before = this.state;
    this.#states = [before];
    this.#server.get(EngineStateStore).onDidCommit((commit) => {
      if (commit !== undefined) this.#didCommit(commit, before);
      before = this.state;
    });
    await this.request((server) => server.start());
    this.#setLeader(this.#server);
  }

  /** Kills the leader in the middle of its work. The next one has only the stored rows. */
  async replaceLeader(outageMs: number): Promise<void> {
    this.#server.isAlive = false;
    this.#setLeader(undefined);
    for (const end of this.#calls) end(undefined);
    this.#calls.clear();
    await this.wait(outageMs);
    this.#server = this.#newServer(imageOf(this.state.index, imagePieces(this.state)));
    // Nodes get five minutes to find a new leader.
    this.time.polling.runFor(7 * MINUTE);
    await this.start();
  }

  #setLeader(leader: Server | undefined): void {
    this.leader = leader;
    for (const node of this.nodes.values()) node.connectionChanged();
  }

  #newServer(image: StateImage): Server {
    const logger: Logger = {
      ...silentLogger,
      named: () => logger,
      debug: (...line) => this.#observe(() => this.#observer.didLog('debug', ...line)),
      error: (...line) => this.#observe(() => this.#observer.didLog('error', ...line)),
    };
    const commitMs = (mutations: readonly Mutation[]): number => {
      const isPlan = mutations.some(
        (each) => each.table === ALLOCATIONS.name && each.op === 'put' && !this.state.get(ALLOCATIONS, each.key),
      );
      return isPlan && this.delays.delete('delay-commit') ? DELAY_MS : this.delayMs(this.maxCommitMs);
    };
    return new Server(image, {
      time: this.time,
      random: this.#random,
      logger,
      commitMs,
      intercept: this.#intercept.bind(this),
      send: this.#callNode.bind(this),
    });
  }

  #intercept(backend: PlannerBackend): PlannerBackend {
    const planned = new Set<string>();
    const stateAt = (index: number): StateSnapshot => this.#states.find((each) => each.index <= index) ?? this.state;
    const evaluated = (evaluation: Evaluation, token: string): void => {
      if (!planned.delete(token))
        this.#observe(() => this.#observer.didEvaluate(evaluation, stateAt(evaluation.snapshotIndex)));
    };
    return {
      stateAt: (...args) => backend.stateAt(...args),
      createEval: (...args) => backend.createEval(...args),
      reblockEval: (evaluation, token) => {
        evaluated(evaluation, token);
        return backend.reblockEval(evaluation, token);
      },
      updateEval: (evaluation, token) => {
        evaluated(evaluation, token);
        return backend.updateEval(evaluation, token);
      },
      submitPlan: async (plan) => {
        if (Object.keys({ ...plan.nodeAllocation, ...plan.nodeUpdate }).length > 0) planned.add(plan.evalToken);
        this.#observe(() => this.#observer.didPlan(plan, stateAt(plan.snapshotIndex)));
        if (this.delays.delete('delay-plan')) await sleep(this.time.clock, DELAY_MS);
        return backend.submitPlan(plan);
      },
    };
  }

  async #callNode(nodeId: string, call: CsiCall): Promise<CsiResult> {
    const node = this.nodes.get(nodeId);
    const result = node?.isConnected ? await node.mounts.answer(call) : undefined;
    if (result === undefined || !node?.isConnected) throw new Error('no connection');
    return result;
  }

  #didCommit(commit: Commit, before: StateSnapshot): void {
    this.#states = [this.state, ...this.#states.slice(0, KEPT_STATES)];
    this.time.didWrite();
    this.#pollDisconnected();
    this.#observe(() => this.#observer.didCommit(commit, before));
    if (commit.mutations.every(({ table }) => table === EVALUATIONS.name)) return;
    for (const node of this.nodes.values()) node.stateChanged();
  }

  /** The leader finds out by polling that a disconnected node is down by now. */
  #pollDisconnected(): void {
    if (this.state.rows(NODES).some(({ status }) => status === 'disconnected')) this.time.polling.runFor(MINUTE);
  }

  /** Rethrows from a timer, where the server cannot catch it. */
  #observe(notify: () => void): void {
    try {
      notify();
    } catch (error) {
      this.time.clock.setTimer(0, () => {
        throw error;
      });
    }
  }
}
