import type { Allocation, Plan } from '@steppe/domain';
import type { CsiCall, CsiResult } from '@steppe/domain/csi/internal';
import { silentLogger, sleep, type LogFields, type Clock, type Logger } from '@steppe/runtime';
import { SeededRandom } from '@steppe/runtime/simulation';
import type { PlannerBackend } from '@steppe/scheduler';
import {
  EngineStateStore,
  EVALUATIONS,
  type Commit,
  type Mutation,
  type StateImage,
  type StateSnapshot,
} from '@steppe/state';
import { ALLOCATIONS, imageOf, imagePieces, NODES, REGION_IDENTITY } from '@steppe/state/internal';
import { DefaultLeadership } from '@steppe/state/di';
import { StorageSystem } from './csi/storage-system.js';
import type { ModelNode } from './model-node.js';
import type { ModelTask } from './model-task.js';
import type { Claim, Network, QueuedReply } from './network.js';
import type { LogLevel } from './promises/logs.js';
import { Server } from './server.js';
import type { CommitModel } from './storage.js';
import { MINUTE, RegionTime, SECOND } from './time.js';
import type { Sight } from './watched-attempts.js';
import { watchedBackend, type Processing } from './watched-backend.js';

export interface RegionObserver {
  didCommit(commit: Commit, before: StateSnapshot): void;
  /** @param basis - the state that the worker has read */
  didPlan(plan: Plan, basis: StateSnapshot, unwritten: readonly Allocation[]): void;
  didSee(sight: Sight): void;
  didProcess(processing: Processing, basis: StateSnapshot): void;
  didSync(node: ModelNode): void;
  didClaim(claim: Claim): void;
  didQueue(allocId: string, reply: QueuedReply): void;
  didCall(call: CsiCall): void;
  didActDeposed(action: string): void;
  didUseStorage(event: string): void;
  didLog(level: LogLevel, message: string, fields?: LogFields): void;
}

/** Long enough for several steps, and within the age that a plan may have. */
const DELAY_MS = 2 * SECOND;
const KEPT_STATES = 200;
const IN_THREAD = ['none', 'all', 'large', 'all', 'some', 'all'] as const;

/** A leader and its nodes in virtual time. The first error of its observer ends the run. */
export class Region implements Network {
  readonly time = new RegionTime();
  readonly nodes = new Map<string, ModelNode>();
  readonly storage: StorageSystem = new StorageSystem(this);
  /** What is to take long, or to fail, the next time that it happens. */
  readonly mishaps = new Set<'delay-plan' | 'delay-commit' | 'fail-commit' | 'lose-commit-reply'>();
  leader: Server | undefined;
  /** The first leader has nothing to take over, and so gets no time for that. */
  electedAtMs = 0;
  /** The end of the last pause of the broker. */
  resumedAtMs = 0;
  /** Set while the server runs without leading. */
  deposedAtMs = Infinity;
  regainedAtMs = 0;
  maxCommitMs = 4;
  failedWriteAtMs = 0;
  tracksRejections = false;
  readonly #random: SeededRandom;
  readonly #termRandom: SeededRandom;
  readonly #inThread: (typeof IN_THREAD)[number];
  /** By the ids of new allocations. */
  readonly #sights = new Map<string, Sight>();
  readonly #observer: RegionObserver | undefined;
  /** Ends the calls in flight. */
  readonly #calls = new Set<(result: undefined) => void>();
  /** The last states, the newest first. */
  #states: readonly StateSnapshot[] = [];
  #server: Server;
  #gap: number | undefined;

  constructor(seed: number, observer: RegionObserver | undefined, image: StateImage = { index: 1, tables: new Map() }) {
    this.#termRandom = new SeededRandom(seed);
    this.#random = new SeededRandom(seed);
    this.#observer = observer;
    this.#inThread = IN_THREAD[seed % IN_THREAD.length] ?? 'none';
    this.#server = this.#newServer(image);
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
    this.#observe(() => this.#observer?.didUseStorage(event));
  }

  didSync(nodeId: string): void {
    const node = this.nodes.get(nodeId);
    if (node !== undefined) this.#observe(() => this.#observer?.didSync(node));
  }

  didClaim(claim: Claim): void {
    this.#observe(() => this.#observer?.didClaim(claim));
  }

  didQueue(allocId: string, reply: QueuedReply): void {
    this.#observe(() => this.#observer?.didQueue(allocId, reply));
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
    let before = this.state;

    this.#server.get(EngineStateStore).onDidCommit((commit) => {
      if (commit === undefined) this.#states = [this.state];
      else this.#didCommit(commit, before);
      before = this.state;
    });
    await this.request((server) => server.start());
    this.#setLeader(this.#server);
  }

  /** Kills the leader in the middle of its work. The next one has only the stored rows. */
  async replaceLeader(outageMs: number, convert = (image: StateImage): StateImage => image): Promise<void> {
    this.#server.isAlive = false;
    this.#setLeader(undefined);
    for (const end of this.#calls) end(undefined);
    this.#calls.clear();
    await this.wait(outageMs);
    this.#server = this.#newServer(convert(imageOf(this.state.index, imagePieces(this.state))));
    // Nodes get five minutes to find a new leader.
    this.time.polling.runFor(7 * MINUTE);
    this.electedAtMs = this.nowMs;
    await this.start();
  }

  /** Lets the leader lose its lease and win the next election, so that its duties stop and start in one process. */
  async suspendLeader(outageMs: number): Promise<void> {
    const leadership = this.#server.get(DefaultLeadership);
    const { signal } = new AbortController();
    this.deposedAtMs = this.nowMs;
    this.#setLeader(undefined);
    await leadership.stop({ signal });
    // Its last write has ended by then, as that of a real leader has when it has caught up.
    await this.wait(DELAY_MS + outageMs);
    this.deposedAtMs = Infinity;
    this.regainedAtMs = this.nowMs;
    this.time.polling.runFor(7 * MINUTE);
    this.electedAtMs = this.nowMs;
    await leadership.start({ signal });
    this.#setLeader(this.#server);
  }

  /** Starts other servers from an earlier state. Their indexes overtake those of this region, as after many writes. */
  async fork(state: StateSnapshot): Promise<Region> {
    const image = imageOf(state.index, imagePieces(state));
    const fork = new Region(2 * this.delayMs(2 ** 30), undefined, image);
    fork.#gap = this.state.index;
    await fork.wait(this.time.clock.monotonic());
    await fork.start();
    return fork;
  }

  #setLeader(leader: Server | undefined): void {
    this.leader = leader;
    for (const node of this.nodes.values()) node.connectionChanged();
  }

  #newServer(image: StateImage): Server {
    const logger: Logger = {
      ...silentLogger,
      named: () => logger,
      debug: (...line) => this.#observe(() => this.#observer?.didLog('debug', ...line)),
      info: (...line) => this.#observe(() => this.#observer?.didLog('info', ...line)),
      warn: (...line) => this.#observe(() => this.#observer?.didLog('warn', ...line)),
      error: (...line) => this.#observe(() => this.#observer?.didLog('error', ...line)),
    };
    return new Server(image, {
      time: this.time,
      random: this.#random,
      termRandom: this.#termRandom,
      logger,
      inThread: this.#inThread,
      didSee: (sight) => {
        for (const { id } of sight.added) this.#sights.set(id, sight);
        this.#observe(() => this.#observer?.didSee(sight));
      },
      tracksRejections: this.tracksRejections,
      commit: this.#fateOfCommit.bind(this),
      intercept: this.#intercept.bind(this),
      send: this.#callNode.bind(this),
    });
  }

  #fateOfCommit(mutations: readonly Mutation[]): ReturnType<CommitModel> {
    if (this.deposedAtMs <= this.nowMs) {
      this.#observe(() => this.#observer?.didActDeposed(`a write to ${mutations[0]?.table}`));
      return { latencyMs: 0, fault: 'not-leader' };
    }
    if (this.#gap !== undefined) return { latencyMs: 0, fault: undefined, gap: this.#gap };
    if (mutations.every(({ table }) => table === REGION_IDENTITY.name)) return { latencyMs: 0, fault: undefined };
    const isPlan = mutations.some(
      (each) => each.table === ALLOCATIONS.name && each.op === 'put' && !this.state.get(ALLOCATIONS, each.key),
    );
    const latencyMs = isPlan && this.mishaps.delete('delay-commit') ? DELAY_MS : this.delayMs(this.maxCommitMs);
    // A server that cannot write at its start exits.
    const fault =
      this.leader && (['fail-commit', 'lose-commit-reply'] as const).find((each) => this.mishaps.delete(each));
    if (fault !== undefined) {
      this.failedWriteAtMs = this.nowMs;
      this.time.polling.runFor(MINUTE);
    }
    return { latencyMs, fault };
  }

  /** @param clock - stops with the server */
  #intercept(backend: PlannerBackend, clock: Clock): PlannerBackend {
    const stateAt = (index: number): StateSnapshot => this.#states.find((each) => each.index <= index) ?? this.state;
    return watchedBackend(backend, {
      willSubmit: (plan, isRepeated) => {
        const added = Object.values(plan.nodeAllocation)
          .flat()
          .find(({ createIndex }) => createIndex === 0);
        // A further attempt rests on the newest state, but still names the first one.
        const { index = isRepeated ? this.state.index : plan.snapshotIndex, unwritten = [] } =
          this.#sights.get(added?.id ?? '') ?? {};
        this.#observe(() => this.#observer?.didPlan(plan, stateAt(index), unwritten));
        return this.mishaps.delete('delay-plan') ? sleep(clock, DELAY_MS) : undefined;
      },
      didProcess: (processing) =>
        this.#observe(() => this.#observer?.didProcess(processing, stateAt(processing.evaluation.snapshotIndex))),
    });
  }

  async #callNode(nodeId: string, call: CsiCall): Promise<CsiResult> {
    this.#observe(() => this.#observer?.didCall(call));
    if (this.deposedAtMs <= this.nowMs && call.method !== 'DeleteVolume')
      this.#observe(() => this.#observer?.didActDeposed(call.method));
    const node = this.nodes.get(nodeId);
    const result = node?.isConnected ? await node.mounts.answer(call) : undefined;
    if (result === undefined || !node?.isConnected) throw new Error('no connection');
    return result;
  }

  #didCommit(commit: Commit, before: StateSnapshot): void {
    this.#states = [this.state, ...this.#states.slice(0, KEPT_STATES)];
    this.time.didWrite();
    this.#pollDisconnected();
    this.#observe(() => this.#observer?.didCommit(commit, before));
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
