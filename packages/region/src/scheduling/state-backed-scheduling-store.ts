import type { Allocation, AllocationStop, Deployment, Evaluation, JobKey, Plan, PlanResult } from '@steppe/domain';
import { isActiveDeployment, isTerminalAllocation } from '@steppe/domain/internal';
import { SystemRandom, type Clock, type Random, type TimeSlicer } from '@steppe/runtime';
import type { AwaitIndexOptions, CoreStore, SchedulingStore } from '@steppe/scheduler';
import {
  awaitIndex,
  deploymentWrites,
  holdsSlot,
  isKeptOffByPressure,
  latePlacements,
  newlyPlaced,
  nodeProblem,
  planOutdated,
  planWrites,
  preemptionWrites,
  volumeConflicts,
} from '@steppe/scheduler/internal';
import { EVALUATIONS, prepareRow, type PreparedRow, type StateReader, type StateStore } from '@steppe/state';
import { ALLOCATIONS, DEPLOYMENTS, HOST_VOLUMES, jobKey, NODES } from '@steppe/state/internal';
import { isSteppeError } from '@steppe/values';
import { putDeployments } from '../deployments/deployment-rows.js';
import { removeNode } from '../nodes/admission/former-nodes.js';
import { diskDemandOf } from '../nodes/disk-needs.js';
import { requireReadableInputs } from '../unreadable/readable-job.js';
import { claimVolumes, deleteClaimsOfVolumes, deleteVolume, nameClaims } from '../volumes/volume-claims.js';
import { collectJobs } from './collect-jobs.js';
import { batchSizeOf, writeEach, writeInBatches } from './write-in-batches.js';
import { jobEvalIndex } from './job-activity.js';
import { allocationsOfJob, deletePurgedVersions, jobOfAllocation, readJob } from './job-rows.js';
import { deleteAllocations } from './allocation-deletes.js';
import { asDesired, putDesiredAllocations, putEvaluations, writeEvaluations } from './region-writes.js';
import { SchedulingStateView } from './scheduling-state-view.js';

export interface StateBackedSchedulingStoreDeps {
  readonly state: StateStore;
  readonly clock: Clock;
  /** For ids of evaluations; default: the system's. */
  readonly random?: Random;
}

/** Few enough to be written within one or two milliseconds. */
const FEW_ROWS = 20;

/** A single change of a plan. */
type PlanStep =
  | { readonly nodeId: string; readonly stop: AllocationStop }
  | { readonly nodeId: string; readonly placed: Allocation; readonly evictions: readonly AllocationStop[] }
  | { readonly deployments: DeploymentChanges };

type DeploymentChanges = Pick<PlanResult, 'deployment' | 'deploymentUpdates'>;

/** Stores evaluations and plan results in the region's {@link StateStore}. Only the leader can write. */
export class StateBackedSchedulingStore implements SchedulingStore, CoreStore {
  readonly #state: StateStore;
  readonly #clock: Clock;
  readonly #random: Random;

  constructor({ state, clock, random = new SystemRandom() }: StateBackedSchedulingStoreDeps) {
    this.#state = state;
    this.#clock = clock;
    this.#random = random;
  }

  state(): SchedulingStateView {
    return new SchedulingStateView(this.#state.snapshot());
  }

  async stateAt(index: number, options: AwaitIndexOptions): Promise<SchedulingStateView> {
    const state = this.#state;
    const onDidChange = (listener: () => void): (() => void) => state.onDidCommit(listener);
    await awaitIndex(index, () => state.index, { onDidChange, clock: this.#clock, ...options });
    return this.state();
  }

  openEvaluations(): Iterable<Evaluation> {
    return this.#state.snapshot().find(EVALUATIONS, 'open', 'true');
  }

  jobEvalIndex(namespace: string, jobId: string): number {
    return jobEvalIndex(this.#state.snapshot(), { namespace, id: jobId });
  }

  writeEvaluations(evaluations: readonly Evaluation[]): Promise<void> {
    return writeEvaluations(this.#state, evaluations);
  }

  /** Claims on volumes and evictions concern other jobs in ways that `write` does not check again. @internal */
  canShareCommit(plan: Plan): boolean {
    const hasNoVolumes = (placed: Allocation): boolean =>
      jobOfAllocation(this.#state.snapshot(), placed)?.taskGroups.every(
        ({ volumes }) => Object.keys(volumes).length === 0,
      ) === true;
    return isSmallPlan(plan) && Object.values(plan.nodeAllocation).flat().every(hasNoVolumes);
  }

  /**
   * Writes a plan, in batches if it is large; an all-at-once plan only if the engine requires it. Each batch also updates the index of the plan's
   * evaluation.
   */
  async write(plan: Plan, result: PlanResult, turns: TimeSlicer): Promise<number> {
    const nowMs = this.#clock.now();
    const { rows, prepared } = await this.#prepare(result, { nowMs, turns });
    const place = (placed: Allocation): Allocation => rows.get(placed) ?? newlyPlaced(placed, nowMs);
    const evictions = Object.values(result.nodePreemptions ?? {}).flat();
    const evaluationIds = new Map(evictions.map(({ allocationId }) => [allocationId, this.#random.uuid()]));
    const evaluationId = (allocationId: string): string => evaluationIds.get(allocationId) ?? '';
    const commit = async (
      steps: readonly PlanStep[],
      options: { readonly canSplit: boolean },
      onlyEvicting?: Pick<PlanResult, 'nodePreemptions'>,
    ): Promise<number> => {
      const { index, value: isWritten } = await this.#state.transact((tx) => {
        requireReadableInputs(tx, plan);
        const view = new SchedulingStateView(tx);
        const part = resultOf(steps);
        // The state may have changed since the plan was checked, by a write in this commit or between two batches.
        const batch = { ...plan, ...part };
        const isOutdated =
          [volumeConflicts, latePlacements].some((find) => find(view, batch).size > 0) ||
          steps.some((step) => hasLostNode(tx, step) || hasRegainedNode(tx, step)) ||
          (isSmallPlan(plan) &&
            Object.keys(part.nodeAllocation).some((id) => nodeProblem(view, batch, id) !== undefined));
        if (isOutdated) return false;
        const writes = planWrites(view, plan, { ...result, ...part }, nowMs, place);
        if (onlyEvicting !== undefined) {
          const early = preemptionWrites(view, onlyEvicting, { written: writes, nowMs, evaluationId });
          putDesiredAllocations(tx, early.evicted);
          putEvaluations(tx, early.evaluations);
          return true;
        }
        claimVolumes(tx, writes, view);
        const deployments = deploymentWrites(view, { job: plan.job, ...part }, writes, nowMs);
        const { evicted, evaluations } = preemptionWrites(view, part, { written: writes, nowMs, evaluationId });
        putDesiredAllocations(tx, [...writes, ...evicted], prepared);
        putEvaluations(tx, evaluations);
        putDeployments(tx, deployments);
        const evaluation = tx.get(EVALUATIONS, plan.evalId);
        if (evaluation !== undefined) tx.put(EVALUATIONS, evaluation);
        return true;
      }, options);
      if (!isWritten) throw planOutdated();
      return index;
    };
    return writeInBatches(
      stepsOf(result),
      async (steps, options) => {
        try {
          return await commit(steps, options);
        } catch (error) {
          const [step, ...others] = steps;
          const isAlone = step !== undefined && 'placed' in step && others.length === 0;
          if (!isAlone || !isSteppeError(error, 'STATE_TRANSACTION_TOO_LARGE')) throw error;
          // The evictions are written in batches. Their number depends on other jobs, which must not be able to keep
          // this job off the node.
          await writeInBatches(step.evictions, (stops, each) =>
            commit(steps, each, { nodePreemptions: { [step.nodeId]: stops } }),
          );
          return commit(steps, options);
        }
      },
      plan.allAtOnce ? Number.POSITIVE_INFINITY : batchSizeOf(this.#state),
    );
  }

  /**
   * Prepares the rows of new allocations, which is most of the work of writing a plan, and yields to the event loop
   * meanwhile.
   */
  async #prepare(
    { nodeAllocation }: PlanResult,
    { nowMs, turns }: { readonly nowMs: number; readonly turns: TimeSlicer },
  ) {
    const rows = new Map<Allocation, Allocation>();
    const prepared = new Map<Allocation, PreparedRow<Allocation>>();
    const before = this.#state.snapshot();
    for (const placed of Object.values(nodeAllocation).flat()) {
      // The row of an existing allocation depends on its state at the time of the write.
      if (before.get(ALLOCATIONS, placed.id) !== undefined) continue;
      if (turns.isOver) await turns.next();
      const row = newlyPlaced(placed, nowMs);
      rows.set(placed, row);
      prepared.set(row, prepareRow(ALLOCATIONS, asDesired(row)));
    }
    // Writing many rows takes an event loop turn of its own.
    if (rows.size > FEW_ROWS) await turns.next();
    return { rows, prepared };
  }

  async deleteEvaluations(evaluationIds: readonly string[], allocationIds: readonly string[]): Promise<void> {
    const rows = [
      ...allocationIds.map((key) => ({ table: ALLOCATIONS, key })),
      ...evaluationIds.map((key) => ({ table: EVALUATIONS, key })),
    ];
    const nowMs = this.#clock.now();
    await writeInBatches(
      rows,
      async (part, options) => {
        const { index } = await this.#state.transact((tx) => {
          const jobs = new Map<string, JobKey>();
          const keys = new Set(part.map(({ key }) => key));
          for (const { table, key } of part) {
            const allocation = table === ALLOCATIONS ? tx.get(ALLOCATIONS, key) : undefined;
            if (allocation !== undefined) {
              const job = { namespace: allocation.namespace, id: allocation.jobId };
              // These go with their job. An evaluation in between would repeat their work.
              if (holdsSlot(allocation, readJob(tx, job))) continue;
              // A successor that needs the disk may have been placed since the collector read the state.
              if (hasSuccessor(allocation) && diskDemandOf(tx, allocation, nowMs) !== undefined) continue;
              if (!jobs.has(jobKey(job))) nameClaims(tx, job, keys);
              jobs.set(jobKey(job), job);
              deleteAllocations(tx, [allocation]);
            } else if (table === ALLOCATIONS || !hasKeptPredecessor(tx, key)) tx.delete(table, key);
          }
          for (const job of jobs.values()) deletePurgedVersions(tx, job);
        }, options);
        return index;
      },
      batchSizeOf(this.#state),
    );
  }

  deleteJobs(jobs: readonly JobKey[]): Promise<void> {
    return collectJobs(this.#state, jobs, this.#clock.now());
  }

  async deleteNodes(ids: readonly string[]): Promise<void> {
    const losesVolumes = (reader: StateReader, id: string): boolean => {
      const node = reader.get(NODES, id);
      return node?.status === 'down' && node.gcVolumesOnNodeGc === true;
    };
    // A node can have any number of volumes and claims, so they may not fit into one transaction.
    const snapshot = this.#state.snapshot();
    const lostVolumes = ids.flatMap((id) =>
      losesVolumes(snapshot, id) ? [...snapshot.find(HOST_VOLUMES, 'node', id)] : [],
    );
    await deleteClaimsOfVolumes(this.#state, lostVolumes, (reader, { nodeId }) => losesVolumes(reader, nodeId));
    await writeEach(this.#state, lostVolumes, (tx, { id, nodeId }) => {
      if (losesVolumes(tx, nodeId)) deleteVolume(tx, id);
    });
    await writeInBatches(
      ids,
      async (part) => {
        const { index } = await this.#state.transact((tx) => {
          for (const id of part) {
            const node = tx.get(NODES, id);
            if (node?.status !== 'down') continue;
            const volumes = losesVolumes(tx, id) ? [...tx.find(HOST_VOLUMES, 'node', id)] : [];
            for (const volume of volumes) deleteVolume(tx, volume.id);
            removeNode(tx, node, { isPurge: false, nowMs: this.#clock.now() });
          }
        });
        return index;
      },
      batchSizeOf(this.#state),
    );
  }

  async deleteDeployments(ids: readonly string[]): Promise<void> {
    await writeInBatches(
      ids,
      async (part) => {
        const { index } = await this.#state.transact((tx) => {
          const ended = part.flatMap((id) => tx.get(DEPLOYMENTS, id) ?? []).filter((each) => !isActiveDeployment(each));
          // The replacement of an allocation with an old version may have joined a deployment since the collector read
          // the state.
          const used = deploymentsInUse(tx, ended);
          for (const { id } of ended) if (!used.has(id)) tx.delete(DEPLOYMENTS, id);
        });
        return index;
      },
      batchSizeOf(this.#state),
    );
  }
}

const hasSuccessor = ({ nextAllocation }: Allocation): boolean => nextAllocation !== '';

/**
 * Whether an allocation of an evaluation was kept for its successor. A later collection finds that allocation through
 * the evaluation.
 */
const hasKeptPredecessor = (reader: StateReader, evaluationId: string): boolean =>
  [...reader.find(ALLOCATIONS, 'evaluation', evaluationId)].some(
    (each) => hasSuccessor(each) && !holdsSlot(each, readJob(reader, { namespace: each.namespace, id: each.jobId })),
  );

/** The IDs of the deployments that have live allocations, among all deployments of the same jobs as the given ones. */
function deploymentsInUse(reader: StateReader, deployments: readonly Deployment[]): ReadonlySet<string> {
  const jobs = deployments.map(({ namespace, jobId }) => ({ namespace, id: jobId }));
  const used = new Set<string>();
  for (const job of new Map(jobs.map((each) => [jobKey(each), each])).values()) {
    for (const each of allocationsOfJob(reader, job)) if (!isTerminalAllocation(each)) used.add(each.deploymentId);
  }
  return used;
}

const isSmallPlan = ({ nodeAllocation, nodeUpdate, nodePreemptions = {} }: Plan): boolean =>
  Object.keys(nodePreemptions).length === 0 &&
  [...Object.values(nodeAllocation), ...Object.values(nodeUpdate)].reduce((sum, { length }) => sum + length, 0) <=
    FEW_ROWS;

/** A node that goes down before it has an allocation of a job causes no evaluation of that job. */
const hasLostNode = (reader: StateReader, step: PlanStep): boolean =>
  'placed' in step &&
  step.placed.clientStatus === 'pending' &&
  !isTaken(reader, step.placed) &&
  reader.get(ALLOCATIONS, step.placed.id) === undefined;

/** A node that has reconnected may have reported its allocations already, so one that became unknown would stay so. */
function hasRegainedNode(reader: StateReader, step: PlanStep): boolean {
  if (!('placed' in step) || step.placed.clientStatus !== 'unknown') return false;
  const { clientStatus } = reader.get(ALLOCATIONS, step.placed.id) ?? {};
  const { status } = reader.get(NODES, step.nodeId) ?? {};
  return (
    (clientStatus === 'pending' || clientStatus === 'running') && (status === 'ready' || status === 'initializing')
  );
}

/** Whether the node of a new allocation still takes it. */
function isTaken(reader: StateReader, placed: Allocation): boolean {
  const node = reader.get(NODES, placed.nodeId);
  if (node?.status !== 'ready' || node.schedulingEligibility !== 'eligible') return false;
  return !isKeptOffByPressure(node, placed, new SchedulingStateView(reader));
}

function stepsOf({ deployment, deploymentUpdates = [], ...changes }: PlanResult): readonly PlanStep[] {
  const { nodeUpdate, nodeAllocation, nodePreemptions } = changes;
  const hasDeployments = deployment !== undefined || deploymentUpdates.length > 0;
  const evictionsFor = (nodeId: string, { id }: Allocation): readonly AllocationStop[] =>
    (nodePreemptions?.[nodeId] ?? []).filter(({ preemptedBy }) => preemptedBy === id);
  return [
    // Allocations are counted in their deployment, so it comes first.
    ...(hasDeployments ? [{ deployments: { deployment, deploymentUpdates } }] : []),
    ...Object.entries(nodeUpdate).flatMap(([nodeId, stops]) => stops.map((stop) => ({ nodeId, stop }))),
    ...Object.entries(nodeAllocation).flatMap(([nodeId, all]) =>
      all.map((placed) => ({ nodeId, placed, evictions: evictionsFor(nodeId, placed) })),
    ),
  ];
}

function resultOf(
  steps: readonly PlanStep[],
): Pick<PlanResult, 'nodeUpdate' | 'nodeAllocation' | 'nodePreemptions' | 'deployment' | 'deploymentUpdates'> {
  const nodePreemptions: Record<string, AllocationStop[]> = {};
  const nodeUpdate: Record<string, AllocationStop[]> = {};
  const nodeAllocation: Record<string, Allocation[]> = {};
  let deployments: DeploymentChanges = {};
  for (const step of steps) {
    if ('deployments' in step) deployments = step.deployments;
    else if ('stop' in step) (nodeUpdate[step.nodeId] ??= []).push(step.stop);
    else {
      (nodeAllocation[step.nodeId] ??= []).push(step.placed);
      if (step.evictions.length > 0) (nodePreemptions[step.nodeId] ??= []).push(...step.evictions);
    }
  }
  return { nodeUpdate, nodeAllocation, nodePreemptions, ...deployments };
}
