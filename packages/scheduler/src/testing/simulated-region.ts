import type { Allocation, Evaluation, Job, Node } from '@steppe/domain';
import { isTerminalAllocation, isTerminalEvaluation } from '@steppe/domain/internal';
import { noMetrics, silentLogger, sleep } from '@steppe/runtime';
import { SeededRandom, SimClock } from '@steppe/testing';
import { EvalBroker } from '../broker/eval-broker.js';
import type { EvalSource } from '../broker/eval-source.js';
import { GenericScheduler } from '../generic/generic-scheduler.js';
import { RegionScheduling } from '../leader/region-scheduling.js';
import type { DeploymentStore } from '../deployments/deployment-store.js';
import { DeploymentWatcher } from '../deployments/deployment-watcher.js';
import type { SchedulingStore } from '../leader/scheduling-store.js';
import type { WorkerRequestHandler } from '../leader/worker-request-handler.js';
import type { SchedulingLeader } from '../leader/scheduling-leader.js';
import { capacityOf, exhaustedDimension, usedBy } from '../resources/node-fit.js';
import { awaitIndex } from '../state/await-index.js';
import type { SchedulingState } from '../state/scheduling-state.js';
import { SystemScheduler } from '../system/system-scheduler.js';
import type { PlannerBackend } from '../worker/planner.js';
import type { SchedulerContribution } from '../worker/scheduler-contribution.js';
import { WorkerPoolImpl } from '../worker/worker-pool.js';
import { evaluationOf } from './evaluation-of.js';
import { MemoryDeployments } from './memory-deployments.js';
import { MemoryRegion } from './memory-region.js';
import { brokenLimits } from './update-properties.js';

/** Faults that the simulation injects. */
export interface Faults {
  /** Probability that a request or a response is lost. */
  readonly loss: number;
  /** Maximum delay of a message, in milliseconds. */
  readonly maxDelayMs: number;
  /** Maximum lag of a server's state, in milliseconds. */
  readonly maxLagMs: number;
  /** Probability that a worker takes far too long for an evaluation. */
  readonly slowness: number;
}

const CALM: Faults = { loss: 0, maxDelayMs: 5, maxLagMs: 20, slowness: 0 };
const TYPES = ['service', 'batch', 'system', 'sysbatch'];

interface Connection {
  isOpen: boolean;
}

/** One server: everything it needs to lead, and workers that call the current leader. */
interface Server {
  readonly name: string;
  readonly leader: SchedulingLeader;
  readonly entrance: WorkerRequestHandler;
  readonly broker: EvalBroker;
  readonly watcher: DeploymentWatcher;
  pool: WorkerPoolImpl;
  connection: Connection;
  applied: number;
}

/**
 * A region with several servers and at most one leader, where everything fails that can: messages are late or lost,
 * state lags, workers are slow or crash, and leadership moves. Invariants are checked after every change.
 */
export class SimulatedRegion {
  readonly clock = new SimClock();
  readonly random: SeededRandom;
  readonly region: MemoryRegion;
  readonly deployments: MemoryDeployments;
  readonly history: string[] = [];
  readonly problems: string[] = [];
  readonly servers: readonly Server[];
  faults: Faults;
  readonly #states: SchedulingState[] = [];
  readonly #jobs: string[] = [];
  #leading: Server | undefined;
  #ids = 0;

  constructor(seed: number, faults: Faults, servers = 2) {
    this.random = new SeededRandom(seed);
    this.faults = faults;
    this.region = new MemoryRegion(this.clock, {
      onEvaluations: (evaluations) => {
        this.note(`evaluations ${evaluations.map((each) => `${shortened(each.id)}=${each.status}`).join(' ')}`);
        for (const { leader } of this.servers) leader.feed.written(evaluations);
      },
      onAllocations: (allocations, index) => {
        this.note(`allocations ${allocations.map(shown).join(' ')}`);
        this.#check();
        const state = this.region.state();
        for (const { leader, watcher } of this.servers) {
          for (const allocation of allocations) {
            watcher.allocationChanged(allocation.deploymentId);
            const node = state.node(allocation.nodeId);
            if (node !== undefined) leader.feed.reported(allocation, node, index);
          }
        }
      },
      onDeployments: (deployments) => {
        this.note(
          `deployments ${deployments.map((each) => `${shortened(each.id)}=${each.statusDescription}`).join(' ')}`,
        );
        for (const { watcher } of this.servers) for (const { id } of deployments) watcher.deploymentChanged(id);
      },
      onNode: (node, index) => {
        this.note(`node ${node.id} is ${node.status}`);
        if (node.status === 'ready') for (const { leader } of this.servers) leader.feed.roomOn(node, index);
      },
    });
    this.deployments = new MemoryDeployments(this);
    this.servers = Array.from({ length: servers }, (_, i) => this.#server(`server-${i}`));
    for (const { pool } of this.servers) void pool.start();
  }

  note(text: string): void {
    this.history.push(`${this.clock.monotonic()} ${text}`);
  }

  chance(probability: number): boolean {
    return this.random.next() < probability;
  }

  below(bound: number): number {
    return Math.floor(this.random.next() * bound);
  }

  pick<T>(items: readonly T[]): T | undefined {
    return items[this.below(items.length)];
  }

  /** Stops injecting faults. */
  calm(): void {
    this.faults = CALM;
  }

  /** Moves leadership to a server, or to none. */
  lead(server: Server | undefined): void {
    this.note(`${server?.name ?? 'nobody'} leads`);
    this.#leading?.leader.lose();
    this.#leading?.watcher.stop();
    this.#leading = server;
    server?.leader.gain();
    server?.watcher.start();
  }

  /** Crashes all workers of a server while they are busy, and replaces them. */
  crash(server: Server): void {
    this.note(`workers of ${server.name} die`);
    server.connection.isOpen = false;
    void server.pool.stop();
    server.connection = { isOpen: true };
    server.pool = this.#pool(server.connection, server);
    void server.pool.start();
  }

  async evaluate(job: Pick<Job, 'id' | 'type' | 'priority'>, changes: Partial<Evaluation>): Promise<void> {
    this.#ids += 1;
    const { id: jobId, type, priority } = job;
    const id = `eval-${this.#ids}`;
    const times = { createTimeMs: this.clock.now(), modifyTimeMs: this.clock.now() };
    await this.region.writeEvaluations([evaluationOf(id, { jobId, type, priority, ...times, ...changes })]);
  }

  /** Changes a node, and creates evaluations for all jobs that it may affect. */
  async changeNode(node: Node): Promise<void> {
    this.region.writeNode(node);
    for (const job of this.jobs()) {
      const isThere = this.region
        .state()
        .allocationsOfNode(node.id)
        .some(({ jobId }) => jobId === job.id);
      if (isThere || job.type === 'system' || job.type === 'sysbatch') {
        await this.evaluate(job, { triggeredBy: 'node-update', nodeId: node.id });
      }
    }
  }

  jobs(): readonly Job[] {
    return this.#jobs.map((id) => this.region.state().job('default', id)).filter((job) => job !== undefined);
  }

  async submit(job: Job): Promise<void> {
    if (!this.#jobs.includes(job.id)) this.#jobs.push(job.id);
    this.note(`job ${job.id} ${job.type} ${job.stop ? 'stops' : `wants ${job.taskGroups[0]?.count}`}`);
    this.region.writeJob(job);
    if (job.stop) await this.evaluate({ ...job, type: 'service' }, { triggeredBy: 'job-deregister' });
    else await this.evaluate(job, {});
  }

  /** Starts new allocations on ready nodes, and ends those that have been stopped by the servers. */
  async clientsWork(): Promise<void> {
    for (const allocation of this.region.allocations()) {
      const node = this.region.state().node(allocation.nodeId);
      if (node?.status !== 'ready') continue;
      if (allocation.desiredStatus !== 'run') this.#tell(allocation, 'complete', ['pending', 'running']);
      else if (allocation.clientStatus === 'pending') this.#tell(allocation, 'running', ['pending']);
      else if (allocation.jobType === 'batch' || allocation.jobType === 'sysbatch')
        this.#tell(allocation, 'complete', ['running']);
    }
  }

  async fail(allocation: Allocation): Promise<void> {
    this.#tell(allocation, 'failed', ['running']);
    const job = this.region.state().job('default', allocation.jobId);
    if (job !== undefined && (job.type === 'service' || job.type === 'batch')) {
      await this.evaluate(job, { triggeredBy: 'alloc-failure' });
    }
  }

  /** Lists what is unfinished, and why that is wrong. Call it after everything has had time to finish. */
  unfinished(): readonly string[] {
    const state = this.region.state();
    const open = this.region.evaluations().filter((each) => !isTerminalEvaluation(each));
    const left = open.filter(({ status }) => status !== 'blocked').map((each) => `${each.id} is ${each.status}`);
    for (const job of this.jobs()) {
      const live = state.allocationsOfJob('default', job.id).filter((each) => !isTerminalAllocation(each));
      if (job.stop && live.length > 0) left.push(`${job.id} is stopped but still has ${live.map(shown).join(' ')}`);
      if (job.stop || job.type !== 'service') continue;
      const wanted = job.taskGroups[0]?.count ?? 1;
      const isBlocked = open.some(({ jobId }) => jobId === job.id);
      if (live.length > wanted) left.push(`${job.id} wants ${wanted} and has ${live.length}`);
      if (live.length < wanted && !isBlocked)
        left.push(`${job.id} wants ${wanted} but has ${live.length}, and no evaluation is blocked`);
      if (live.length < wanted && this.#hasRoom(job))
        left.push(`${job.id} has ${live.length} of ${wanted}, although nodes have capacity`);
    }
    const stats = this.#leading?.broker.stats();
    if (stats === undefined || stats.ready + stats.unacked + stats.pending + stats.cancelable > 0) {
      left.push(`the broker is not empty: ${JSON.stringify(stats)}`);
    }
    return left;
  }

  async stop(): Promise<void> {
    this.lead(undefined);
    const ended = Promise.all(this.servers.map(({ pool }) => pool.stop()));
    await this.clock.advance(300_000);
    await ended;
  }

  #hasRoom(job: Job): boolean {
    const state = this.region.state();
    const { cpu = 0, memoryMb = 0 } = job.taskGroups[0]?.tasks[0]?.resources ?? {};
    return [...state.nodes()].some((node) => {
      if (node.status !== 'ready') return false;
      const used = usedBy(state.allocationsOfNode(node.id).filter((each) => !isTerminalAllocation(each)));
      const diskMb = used.diskMb + 300;
      const next = { cpuShares: used.cpuShares + cpu, memoryMb: used.memoryMb + memoryMb, diskMb };
      return exhaustedDimension(next, capacityOf(node)) === undefined;
    });
  }

  #tell(allocation: Allocation, clientStatus: string, from: readonly string[]): void {
    const now = this.region.allocations().find(({ id }) => id === allocation.id);
    if (now === undefined || !from.includes(now.clientStatus)) return;
    this.region.writeAllocations([{ ...now, clientStatus, modifyTimeMs: this.clock.now() }]);
  }

  #check(): void {
    const state = this.region.state();
    const names = new Map<string, string>();
    // Canaries share names with allocations of the old version, for a while even after their promotion.
    const canaries = new Set(
      this.region
        .deployments()
        .flatMap(({ taskGroups }) => Object.values(taskGroups).flatMap(({ placedCanaries }) => placedCanaries)),
    );
    for (const allocation of this.region.allocations()) {
      if (isTerminalAllocation(allocation) || canaries.has(allocation.id)) continue;
      const isPerNode = allocation.jobType === 'system' || allocation.jobType === 'sysbatch';
      const name = isPerNode ? `${allocation.name} on ${allocation.nodeId}` : allocation.name;
      const other = names.get(name);
      if (other !== undefined) this.problems.push(`${name} exists twice: ${other} and ${allocation.id}`);
      names.set(name, allocation.id);
    }
    for (const node of state.nodes()) {
      const there = state.allocationsOfNode(node.id).filter((each) => !isTerminalAllocation(each));
      const dimension = exhaustedDimension(usedBy(there), capacityOf(node));
      if (dimension !== undefined)
        this.problems.push(`${node.id} has too little ${dimension} for ${there.map(shown).join(' ')}`);
    }
  }

  #server(name: string): Server {
    const { clock, random, region } = this;
    const guarded = async <T>(write: () => Promise<T>): Promise<T> => {
      await sleep(clock, this.below(this.faults.maxDelayMs));
      // A write fails if the server no longer leads.
      if (this.#leading !== server) throw new Error('No cluster leader');
      return write();
    };
    const broker = new EvalBroker(
      {},
      { clock, random, jobEvalIndex: (namespace, jobId) => region.jobEvalIndex(namespace, jobId) },
    );
    const store: SchedulingStore = {
      state: () => region.state(),
      stateAt: (index, options) => region.stateAt(index, options),
      canShareCommit: () => false,
      openEvaluations: () => region.openEvaluations(),
      jobEvalIndex: (namespace, jobId) => region.jobEvalIndex(namespace, jobId),
      write: (plan, result) =>
        guarded(async () => {
          const newest = region.state();
          const planned = this.#states[plan.snapshotIndex] ?? newest;
          const index = await region.write(plan, result);
          this.problems.push(...brokenLimits([planned, newest], plan, result, region.state()));
          return index;
        }),
      writeEvaluations: (evaluations) => guarded(() => region.writeEvaluations(evaluations)),
    };
    const deps = { broker, store, clock, random, logger: silentLogger, metrics: noMetrics };
    const { leader, entrance } = new RegionScheduling(deps);
    const { deployments } = this;
    const guardedDeployments: DeploymentStore = {
      activeDeployments: () => deployments.activeDeployments(),
      deployment: (id) => deployments.deployment(id),
      change: (ids, decide) => guarded(() => deployments.change(ids, decide)),
    };
    const watcher = new DeploymentWatcher({}, { store: guardedDeployments, clock, logger: silentLogger });
    const connection = { isOpen: true };
    const server: Server = {
      name,
      leader,
      entrance,
      broker,
      watcher,
      connection,
      applied: 0,
      pool: undefined as never,
    };
    server.pool = this.#pool(connection, server);
    return server;
  }

  #pool(connection: Connection, server: Server): WorkerPoolImpl {
    const { clock, random } = this;
    const source: EvalSource = {
      dequeue: (types, options) =>
        this.#call(connection, async ({ entrance, broker }) => {
          if (!broker.isEnabled) return undefined;
          return entrance.dequeue(types, options);
        }),
      ack: (id, token) => this.#call(connection, ({ entrance }) => entrance.ack(id, token)),
      nack: (id, token) => this.#call(connection, ({ entrance }) => entrance.nack(id, token)),
    };
    const link: PlannerBackend = {
      stateAt: async (index, options) => {
        const lag = this.below(this.faults.maxLagMs + 1);
        await sleep(clock, lag, { signal: options.signal });
        await awaitIndex(index, () => this.#applied(server), { ...options, clock });
        return this.#states[server.applied] as SchedulingState;
      },
      submitPlan: (plan) => this.#call(connection, ({ entrance }) => entrance.submitPlan(plan)),
      updateEval: (each, token) => this.#call(connection, ({ entrance }) => entrance.updateEval(each, token)),
      createEval: (each, token) => this.#call(connection, ({ entrance }) => entrance.createEval(each, token)),
      reblockEval: (each, token) => this.#call(connection, ({ entrance }) => entrance.reblockEval(each, token)),
    };
    const schedulers: SchedulerContribution[] = [
      new GenericScheduler({ type: 'service' }, { clock, random }),
      new GenericScheduler({ type: 'batch' }, { clock, random }),
      new SystemScheduler({ type: 'system' }, { clock, random }),
      new SystemScheduler({ type: 'sysbatch' }, { clock, random }),
      // Nothing is garbage collected, so that the final checks see everything.
      { type: '_core', process: async () => undefined },
    ];
    const options = { numSchedulers: 2, enabledSchedulers: TYPES, cpuCount: 4 };
    return new WorkerPoolImpl(options, {
      source,
      link,
      schedulers: schedulers.map((scheduler) => this.#slowed(scheduler)),
      clock,
      random,
      logger: silentLogger,
      metrics: noMetrics,
    });
  }

  /** Newest index in a server's state. It catches up at random and never goes back. */
  #applied(server: Server): number {
    const state = this.region.state();
    this.#states[state.index] = state;
    if (this.faults.maxLagMs === CALM.maxLagMs || this.chance(0.3)) server.applied = state.index;
    if (this.#states[server.applied] === undefined) server.applied = state.index;
    return server.applied;
  }

  #slowed(scheduler: SchedulerContribution): SchedulerContribution {
    return {
      type: scheduler.type,
      process: async (evaluation, planner, options) => {
        this.note(`${shortened(evaluation.id)} of ${evaluation.jobId} is scheduled on ${planner.state.index}`);
        if (this.chance(this.faults.slowness)) await sleep(this.clock, 55_000 + this.below(30_000));
        await scheduler.process(evaluation, planner, options);
      },
    };
  }

  /** Calls the current leader. The request or the response may be late or lost. */
  async #call<T>(connection: Connection, ask: (leader: Server) => Promise<T>): Promise<T> {
    const { clock, faults } = this;
    const pass = async (): Promise<void> => {
      await sleep(clock, this.below(faults.maxDelayMs + 1));
      if (!connection.isOpen || this.chance(faults.loss)) {
        await sleep(clock, 1_000);
        throw new Error('the connection was lost');
      }
    };
    await pass();
    const leader = this.#leading;
    if (leader === undefined) throw new Error('No cluster leader');
    const answer = await ask(leader);
    await pass();
    return answer;
  }
}

const shortened = (id: string): string => id.slice(0, 8);
const shown = ({ id, name, nodeId, desiredStatus, clientStatus }: Allocation): string =>
  `${shortened(id)}:${name}@${nodeId}=${desiredStatus}/${clientStatus}`;
