import type {
  Allocation,
  Deployment,
  Evaluation,
  Job,
  Node,
  Plan,
  PlanResult,
  SchedulerConfiguration,
} from '@steppe/domain';
import { DEFAULT_SCHEDULER_CONFIGURATION, isTerminalEvaluation } from '@steppe/domain/internal';
import type { Clock } from '@steppe/runtime';
import { withHealth } from '../deployments/deployment-health.js';
import { deploymentWrites } from '../deployments/deployment-writes.js';
import { obsoletedBy } from '../leader/eval-feed.js';
import type { SchedulingStore } from '../leader/scheduling-store.js';
import { append } from '../placement/placement-context.js';
import { preemptionWrites } from '../plan/preemption-writes.js';
import { planWrites } from '../plan/plan-writes.js';
import { awaitIndex, type AwaitIndexOptions } from '../state/await-index.js';
import type { CsiState, SchedulingState, VolumeState } from '../state/scheduling-state.js';

/** Called right after each change. */
export interface RegionListener {
  onEvaluations?(evaluations: readonly Evaluation[], index: number): void;
  onAllocations?(allocations: readonly Allocation[], index: number): void;
  onDeployments?(deployments: readonly Deployment[], index: number): void;
  onNode?(node: Node, index: number): void;
}

interface Tables {
  readonly jobs: ReadonlyMap<string, Job>;
  readonly versions: ReadonlyMap<string, Job>;
  readonly nodes: ReadonlyMap<string, Node>;
  readonly allocations: ReadonlyMap<string, Allocation>;
  readonly evaluations: ReadonlyMap<string, Evaluation>;
  readonly deployments: ReadonlyMap<string, Deployment>;
}

const jobKey = (namespace: string, id: string): string => `${namespace}\0${id}`;

/** The tables of a region at one index. */
class MemoryState implements SchedulingState {
  readonly index: number;
  readonly placementIndex: number;
  readonly configuration: SchedulerConfiguration;
  readonly volumes: VolumeState = { isReady: () => true, claimedNodes: () => [], claims: () => [] };
  readonly csi: CsiState = { volume: () => undefined, users: () => [] };
  readonly #tables: Tables;
  readonly #byJob = new Map<string, Allocation[]>();
  readonly #byNode = new Map<string, Allocation[]>();

  constructor(index: number, placementIndex: number, configuration: SchedulerConfiguration, tables: Tables) {
    this.index = index;
    this.placementIndex = placementIndex;
    this.configuration = configuration;
    this.#tables = tables;
    for (const allocation of tables.allocations.values()) {
      append(this.#byJob, jobKey(allocation.namespace, allocation.jobId), allocation);
      append(this.#byNode, allocation.nodeId, allocation);
    }
  }

  job(namespace: string, id: string): Job | undefined {
    return this.#tables.jobs.get(jobKey(namespace, id));
  }

  jobVersion(namespace: string, id: string, jobModifyIndex: number): Job | undefined {
    return this.#tables.versions.get(`${jobKey(namespace, id)}\0${jobModifyIndex}`);
  }

  evaluation(id: string): Evaluation | undefined {
    return this.#tables.evaluations.get(id);
  }

  allocationsOfJob(namespace: string, id: string): readonly Allocation[] {
    return this.#byJob.get(jobKey(namespace, id)) ?? [];
  }

  deploymentsOfJob(namespace: string, id: string): readonly Deployment[] {
    return [...this.#tables.deployments.values()]
      .filter((each) => each.namespace === namespace && each.jobId === id)
      .toSorted((a, b) => b.createIndex - a.createIndex);
  }

  allocationsOfNode(nodeId: string): readonly Allocation[] {
    return this.#byNode.get(nodeId) ?? [];
  }

  holdsPlace(): boolean {
    return false;
  }

  ingressOn(): undefined {
    return undefined;
  }

  nodes(): Iterable<Node> {
    return this.#tables.nodes.values();
  }

  node(id: string): Node | undefined {
    return this.#tables.nodes.get(id);
  }
}

/** A region's state in memory with a single writer, for schedulers, leader and workers. */
export class MemoryRegion implements SchedulingStore {
  readonly #clock: Clock;
  readonly #listener: RegionListener;
  readonly #jobs = new Map<string, Job>();
  readonly #versions = new Map<string, Job>();
  readonly #nodes = new Map<string, Node>();
  readonly #allocations = new Map<string, Allocation>();
  readonly #evaluations = new Map<string, Evaluation>();
  readonly #deployments = new Map<string, Deployment>();
  #configuration = DEFAULT_SCHEDULER_CONFIGURATION;
  #index = 0;
  #placementIndex = 0;
  #state: MemoryState | undefined;

  constructor(clock: Clock, listener: RegionListener = {}) {
    this.#clock = clock;
    this.#listener = listener;
  }

  get index(): number {
    return this.#index;
  }

  canShareCommit(): boolean {
    return false;
  }

  /** The newest state. */
  state(): SchedulingState {
    this.#state ??= new MemoryState(this.#index, this.#placementIndex, this.#configuration, {
      jobs: new Map(this.#jobs),
      versions: new Map(this.#versions),
      nodes: new Map(this.#nodes),
      allocations: new Map(this.#allocations),
      evaluations: new Map(this.#evaluations),
      deployments: new Map(this.#deployments),
    });
    return this.#state;
  }

  async stateAt(index: number, options: AwaitIndexOptions): Promise<SchedulingState> {
    await awaitIndex(index, () => this.#index, { ...options, clock: this.#clock });
    return this.state();
  }

  /** Writes a new version of a job. @returns the stored job */
  writeJob(job: Job): Job {
    const index = this.#next();
    const known = this.#jobs.get(jobKey(job.namespace, job.id));
    const written = {
      ...job,
      version: known === undefined ? 0 : known.version + 1,
      createIndex: known?.createIndex ?? index,
      modifyIndex: index,
      jobModifyIndex: index,
    };
    this.#jobs.set(jobKey(job.namespace, job.id), written);
    this.#versions.set(`${jobKey(job.namespace, job.id)}\0${index}`, written);
    return written;
  }

  purgeJob(namespace: string, id: string): void {
    this.#next();
    this.#jobs.delete(jobKey(namespace, id));
    for (const each of this.#deployments.values()) {
      if (each.namespace === namespace && each.jobId === id) this.#deployments.delete(each.id);
    }
  }

  writeNode(node: Node): void {
    this.#placementIndex = this.#next();
    this.#nodes.set(node.id, { ...node, modifyIndex: this.#index });
    this.#listener.onNode?.(node, this.#index);
  }

  removeNode(id: string): void {
    this.#placementIndex = this.#next();
    this.#nodes.delete(id);
  }

  /** Writes allocation updates, such as those that nodes report. */
  writeAllocations(allocations: readonly Allocation[], deployments: readonly Deployment[] = []): void {
    this.#placementIndex = this.#next();
    for (const allocation of allocations) {
      this.#allocations.set(allocation.id, { ...allocation, modifyIndex: this.#index });
    }
    this.#putDeployments(deployments, this.#index);
    this.#listener.onAllocations?.(allocations, this.#index);
  }

  /** Writes an allocation as its node reports it, and counts its health in its deployment. */
  report(reported: Allocation): void {
    const before = this.#allocations.get(reported.id);
    const deployment = this.#deployments.get(reported.deploymentId);
    const health = reported.deploymentStatus;
    const hasChanged = health !== undefined && health.healthy !== before?.deploymentStatus?.healthy;
    const noted = hasChanged ? { ...health, modifyIndex: this.#index + 1 } : health;
    const counted = before && deployment && withHealth(deployment, before, reported, this.#clock.now());
    const isCounted = counted !== undefined && counted !== deployment;
    this.writeAllocations([{ ...reported, deploymentStatus: noted }], isCounted ? [counted] : []);
  }

  /** Writes new states of deployments. */
  writeDeployments(deployments: readonly Deployment[]): void {
    this.#putDeployments(deployments, this.#next());
  }

  configure(changes: Partial<SchedulerConfiguration>): void {
    this.#next();
    this.#configuration = { ...this.#configuration, ...changes };
  }

  async writeEvaluations(evaluations: readonly Evaluation[]): Promise<void> {
    const index = this.#next();
    const all = evaluations.flatMap((each) => [each, ...obsoletedBy(each, this.evaluationsOf(each))]);
    const written = all.map((each) => {
      const createIndex = this.#evaluations.get(each.id)?.createIndex ?? index;
      const stamped = { ...each, createIndex, modifyIndex: index };
      this.#evaluations.set(each.id, stamped);
      return stamped;
    });
    this.#listener.onEvaluations?.(written, index);
  }

  async write(plan: Plan, result: PlanResult): Promise<number> {
    const nowMs = this.#clock.now();
    const written = planWrites(this.state(), plan, result, nowMs);
    const { evicted, evaluations } = preemptionWrites(this.state(), result, {
      written,
      nowMs,
      evaluationId: (allocationId) => `after-${allocationId}`,
    });
    const writes = [...written, ...evicted];
    const deployments = deploymentWrites(this.state(), { ...result, job: plan.job }, written, nowMs);
    const index = this.#next();
    this.#placementIndex = index;
    for (const allocation of writes) {
      const createIndex = this.#allocations.get(allocation.id)?.createIndex ?? index;
      this.#allocations.set(allocation.id, { ...allocation, createIndex, modifyIndex: index, allocModifyIndex: index });
    }
    this.#putDeployments(deployments, index);
    const evaluation = this.#evaluations.get(plan.evalId);
    if (evaluation !== undefined) this.#evaluations.set(plan.evalId, { ...evaluation, modifyIndex: index });
    const asked = evaluations.map((each) => ({ ...each, createIndex: index, modifyIndex: index }));
    for (const each of asked) this.#evaluations.set(each.id, each);
    this.#listener.onAllocations?.(writes, index);
    if (asked.length > 0) this.#listener.onEvaluations?.(asked, index);
    return index;
  }

  evaluation(id: string): Evaluation | undefined {
    return this.#evaluations.get(id);
  }

  evaluations(): readonly Evaluation[] {
    return [...this.#evaluations.values()];
  }

  openEvaluations(): readonly Evaluation[] {
    return this.evaluations().filter((each) => !isTerminalEvaluation(each));
  }

  deployments(): readonly Deployment[] {
    return [...this.#deployments.values()];
  }

  deployment(id: string): Deployment | undefined {
    return this.#deployments.get(id);
  }

  /** All versions of a job, newest first. */
  jobVersions(namespace: string, id: string): readonly Job[] {
    return [...this.#versions.values()]
      .filter((each) => each.namespace === namespace && each.id === id)
      .toSorted((a, b) => b.version - a.version);
  }

  allocations(): readonly Allocation[] {
    return [...this.#allocations.values()];
  }

  jobEvalIndex(namespace: string, jobId: string): number {
    return Math.max(0, ...this.evaluationsOf({ namespace, jobId }).map(({ modifyIndex }) => modifyIndex));
  }

  evaluationsOf({ namespace, jobId }: Pick<Evaluation, 'namespace' | 'jobId'>): readonly Evaluation[] {
    return this.evaluations().filter((each) => each.namespace === namespace && each.jobId === jobId);
  }

  /** The version of a successful deployment is stable. */
  #putDeployments(deployments: readonly Deployment[], index: number): void {
    for (const each of deployments) {
      const createIndex = this.#deployments.get(each.id)?.createIndex ?? index;
      this.#deployments.set(each.id, { ...each, createIndex, modifyIndex: index });
      if (each.status !== 'successful') continue;
      const key = jobKey(each.namespace, each.jobId);
      for (const [versions, at] of [
        [this.#jobs, key],
        [this.#versions, `${key}\0${each.jobModifyIndex}`],
      ] as const) {
        const job = versions.get(at);
        if (job?.jobModifyIndex === each.jobModifyIndex) versions.set(at, { ...job, stable: true });
      }
    }
    if (deployments.length > 0) this.#listener.onDeployments?.(deployments, index);
  }

  #next(): number {
    this.#state = undefined;
    this.#index += 1;
    return this.#index;
  }
}
