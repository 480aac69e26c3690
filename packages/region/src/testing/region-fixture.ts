import {
  canonicalJob,
  JOB_WIRE,
  type Allocation,
  type AllocReport,
  type ClientStatus,
  type Evaluation,
  type Job,
  type NodeRegistration,
} from '@steppe/domain';
import { EVALUATION_WIRE } from '@steppe/domain/internal';
import { noMetrics } from '@steppe/runtime';
import {
  BUILT_IN_SCHEDULERS,
  builtInScheduler,
  CoreScheduler,
  DeploymentWatcher,
  EvalBroker,
  RegionScheduling,
  WorkerPoolImpl,
  type WorkerPool,
} from '@steppe/scheduler';
import {
  BUILT_IN_TABLES,
  EngineStateStore,
  EVALUATIONS,
  MemoryEngine,
  type Leader,
  type Leadership,
  type StateEngine,
} from '@steppe/state';
import { ALLOCATIONS, NODES } from '@steppe/state/internal';
import { RecordingLogger, SeededRandom, SimClock } from '@steppe/runtime/simulation';
import { Secret } from '@steppe/values';
import { DeploymentService } from '../deployments/deployment-service.js';
import { Deployments } from '../deployments/deployments.js';
import { StateBackedDeploymentStore } from '../deployments/state-backed-deployment-store.js';
import { AllocReports } from '../nodes/alloc-reports.js';
import { NodeAllocations } from '../nodes/node-allocations.js';
import { NodeAvailability } from '../nodes/node-availability.js';
import { NodeDrainer } from '../nodes/node-drainer.js';
import { SigningKeys } from '../workload/signing-keys.js';
import { WorkloadTokens } from '../workload/workload-tokens.js';
import { NodeRegistry } from '../nodes/node-registry.js';
import { allocationsOfJob, putJobVersion, readJob } from '../scheduling/job-rows.js';
import { putEvaluations } from '../scheduling/region-writes.js';
import { SchedulerThreads } from '../scheduling/threads/scheduler-threads.js';
import type { SchedulerThreadPort, ThreadRules } from '../scheduling/threads/thread-messages.js';
import { SchedulingService } from '../scheduling/scheduling-service.js';
import { StateBackedSchedulingStore } from '../scheduling/state-backed-scheduling-store.js';

const SELF: Leader = { id: 'self', rpcAddress: '127.0.0.1:4647' };
const SECRET = new Secret('node-secret');

/**
 * A region with one server in virtual time and without network: its state, its scheduling, and the services for client
 * nodes.
 */
export class RegionFixture {
  readonly clock = new SimClock(1_000_000);
  readonly random = new SeededRandom(7);
  readonly logger = new RecordingLogger();
  readonly state: EngineStateStore;
  readonly store: StateBackedSchedulingStore;
  readonly scheduling: RegionScheduling;
  readonly broker: EvalBroker;
  readonly #leadership = new SingleServerLeadership();
  readonly leadership: Leadership = this.#leadership;
  readonly nodes: NodeRegistry;
  readonly reports: AllocReports;
  readonly assigned: NodeAllocations;
  readonly tokens: WorkloadTokens;
  readonly keys: SigningKeys;
  readonly availability: NodeAvailability;
  readonly pool: WorkerPool & WorkerPoolImpl;
  readonly threads: SchedulerThreads;
  readonly deployments: Deployments;
  readonly watcher: DeploymentWatcher;
  readonly #services;

  /**
   * @param options - `threads` starts threads for the schedulers, which by default run in the test's thread; without
   * `isScheduling`, nothing processes evaluations
   */
  constructor({
    threads: spawn,
    rules,
    engine = new MemoryEngine(),
    isScheduling = true,
  }: {
    readonly threads?: () => SchedulerThreadPort;
    readonly rules?: ThreadRules;
    readonly engine?: StateEngine;
    readonly isScheduling?: boolean;
  } = {}) {
    const { clock, random, logger } = this;
    this.state = new EngineStateStore({ tables: BUILT_IN_TABLES }, { engine, clock, logger, metrics: noMetrics });
    const { state, leadership } = this;
    this.store = new StateBackedSchedulingStore({ state, clock, random });
    const broker = new EvalBroker({}, { clock, random, jobEvalIndex: (...job) => this.store.jobEvalIndex(...job) });
    this.broker = broker;
    this.scheduling = new RegionScheduling({ broker, store: this.store, clock, random, logger, metrics: noMetrics });
    const { entrance, leader } = this.scheduling;
    this.threads = new SchedulerThreads({ state, spawn, rules, clock, logger });
    const builtIn = BUILT_IN_SCHEDULERS.map((type) =>
      spawn === undefined ? builtInScheduler(type, { clock, random }) : this.threads.schedulerOf(type),
    );
    const link = {
      stateAt: this.store.stateAt.bind(this.store),
      submitPlan: entrance.submitPlan.bind(entrance),
      updateEval: entrance.updateEval.bind(entrance),
      createEval: entrance.createEval.bind(entrance),
      reblockEval: entrance.reblockEval.bind(entrance),
    };
    this.pool = new WorkerPoolImpl(
      { numSchedulers: 2, enabledSchedulers: ['service', 'batch', 'system', 'sysbatch'], cpuCount: 2 },
      {
        source: spawn === undefined ? entrance : this.threads.whenLoaded(entrance),
        link,
        schedulers: [...builtIn, new CoreScheduler({}, { store: this.store, clock, logger })],
        clock,
        random,
        logger,
        metrics: noMetrics,
      },
    );
    this.nodes = new NodeRegistry(
      {
        minHeartbeatTtlMs: 10_000,
        maxHeartbeatsPerSecond: 50,
        heartbeatGraceMs: 10_000,
        failoverHeartbeatTtlMs: 300_000,
      },
      { state, leadership, servers: () => [SELF.rpcAddress], clock, random, logger },
    );
    this.reports = new AllocReports({ state, clock, random });
    const tokens = new WorkloadTokens({ region: 'global', issuer: '' }, { state, clock, random });
    this.assigned = new NodeAllocations({ state, clock, tokens });
    this.tokens = tokens;
    this.keys = new SigningKeys(
      { rotationThresholdMs: 30 * 86_400_000, gcThresholdMs: 3_600_000, intervalMs: 600_000 },
      { state, leadership, clock, random, logger },
    );
    this.availability = new NodeAvailability({ state, clock, random });
    const drainer = new NodeDrainer({ state, leadership, availability: this.availability, clock, random, logger });
    const service = new SchedulingService({ leader, state, leadership, logger });
    this.deployments = new Deployments({ trackedVersions: 6 }, { state, clock, random });
    const deploymentStore = new StateBackedDeploymentStore({ trackedVersions: 6 }, { state, clock, random });
    this.watcher = new DeploymentWatcher({}, { store: deploymentStore, clock, logger });
    const watching = new DeploymentService({ watcher: this.watcher, state, leadership });
    const schedulers = isScheduling ? [service, this.threads, this.pool] : [];
    this.#services = [state, this.nodes, drainer, watching, ...schedulers];
  }

  async start(): Promise<void> {
    for (const service of this.#services) await service.start();
  }

  async stop(): Promise<void> {
    const stopping = this.#services.toReversed().map((service) => service.stop());
    await this.clock.advance(1_000);
    await Promise.all(stopping);
  }

  /** Makes the server the leader of the region, or leaves the region without one. */
  lead(isLeader: boolean): void {
    this.#leadership.change(isLeader);
  }

  /** Advances the clock, so that all pending work is done. */
  settle(ms = 1_000): Promise<void> {
    return this.clock.advance(ms);
  }

  /** Adds a node that is ready. */
  async addNode(id: string, changes: Partial<NodeRegistration> = {}): Promise<void> {
    await this.register(id, changes);
    await this.beat(id);
  }

  /** Registers a node, which stays initializing until its first heartbeat. */
  register(id: string, changes: Partial<NodeRegistration> = {}) {
    return this.nodes.register({ ...NODE, id, name: id, ...changes }, SECRET);
  }

  beat(id: string) {
    return this.nodes.updateStatus(id, SECRET, 'ready');
  }

  node(id: string) {
    return this.state.snapshot().get(NODES, id);
  }

  /** Registers a job with one group of one task. */
  async run(changes: object = {}, group: object = {}): Promise<Job> {
    const wire = {
      ID: 'web',
      TaskGroups: [{ Name: 'front', Tasks: [{ Name: 'main', Driver: 'raw_exec' }], ...group }],
      ...changes,
    };
    const job = canonicalJob(JOB_WIRE.decode(wire, 'Job'), { priority: 50, region: 'global' });
    await this.state.transact((tx) => {
      putJobVersion(tx, job, { keep: 6 });
      putEvaluations(tx, [this.#evaluationOf(job)]);
    });
    return job;
  }

  job(id = 'web', namespace = 'default') {
    return readJob(this.state.snapshot(), { namespace, id });
  }

  allocations(id = 'web', namespace = 'default'): readonly Allocation[] {
    return [...allocationsOfJob(this.state.snapshot(), { namespace, id })];
  }

  /** Allocations that should run and have not ended. */
  live(id = 'web'): readonly Allocation[] {
    return this.allocations(id).filter(
      ({ desiredStatus, clientStatus }) =>
        desiredStatus === 'run' && !['complete', 'failed', 'lost'].includes(clientStatus),
    );
  }

  evaluations(): readonly Evaluation[] {
    return this.state.snapshot().rows(EVALUATIONS);
  }

  /** Reports the status of an allocation as its node would. */
  async report(
    allocation: Pick<Allocation, 'id' | 'nodeId'>,
    clientStatus: ClientStatus,
    health?: AllocReport['health'],
  ): Promise<void> {
    const update = {
      id: allocation.id,
      clientStatus,
      clientDescription: '',
      taskStates: {},
      ...(health && { health }),
    };
    const reported = this.reports.report({ id: allocation.nodeId, secret: SECRET }, [update]);
    await this.clock.advance(50);
    await reported;
  }

  /** Reports all pending allocations as running. */
  async startAll(id = 'web'): Promise<void> {
    for (const each of this.live(id)) if (each.clientStatus === 'pending') await this.report(each, 'running');
  }

  /** Reports all allocations without health as running and healthy. */
  async passAll(id = 'web'): Promise<void> {
    const health = { isHealthy: true, atMs: this.clock.now() };
    for (const each of this.live(id)) {
      if (each.deploymentStatus?.healthy === undefined) await this.report(each, 'running', health);
    }
  }

  allocation(id: string): Allocation | undefined {
    return this.state.snapshot().get(ALLOCATIONS, id);
  }

  #evaluationOf(job: Job): Evaluation {
    const nowMs = this.clock.now();
    return {
      ...EVALUATION_WIRE.empty,
      id: this.random.uuid(),
      namespace: job.namespace,
      priority: job.priority,
      type: job.type,
      triggeredBy: 'job-register',
      jobId: job.id,
      status: 'pending',
      createTimeMs: nowMs,
      modifyTimeMs: nowMs,
    };
  }
}

/** The leadership of a region that has one server. */
class SingleServerLeadership implements Leadership {
  isLeader = true;
  term = 1;
  readonly #listeners = new Set<(isLeader: boolean) => void>();

  leader(): Leader | undefined {
    return this.isLeader ? SELF : undefined;
  }

  peers(): readonly string[] {
    return [];
  }

  onDidChange(listener: (isLeader: boolean) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  change(isLeader: boolean): void {
    this.isLeader = isLeader;
    if (isLeader) this.term += 1;
    for (const listener of this.#listeners) listener(isLeader);
  }
}

const DRIVER = { attributes: {}, detected: true, healthy: true, healthDescription: '', updateTimeMs: 0 };
const NODE: Omit<NodeRegistration, 'id' | 'name'> = {
  datacenter: 'dc1',
  nodeClass: '',
  nodePool: 'default',
  httpAddress: '127.0.0.1:4646',
  tlsEnabled: false,
  attributes: { 'kernel.name': 'linux', 'nomad.version': '2.0.6' },
  meta: {},
  drivers: { raw_exec: DRIVER },
  resources: {
    cpuShares: 4_000,
    totalCores: 4,
    memoryMb: 8_192,
    diskMb: 100_000,
    networks: [],
    minDynamicPort: 20_000,
    maxDynamicPort: 32_000,
  },
  reserved: { cpuShares: 0, memoryMb: 0, diskMb: 0, ports: '' },
};
export const NODE_SECRET = SECRET;
