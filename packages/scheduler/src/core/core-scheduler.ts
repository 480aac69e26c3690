import { newEvaluation, type Evaluation, type Job, type JobKey } from '@steppe/domain';
import { TimeSlicer, type Clock, type Logger, type Random } from '@steppe/runtime';
import { ClockWatch } from '@steppe/runtime/internal';
import type { SchedulerContribution } from '../worker/scheduler-contribution.js';
import {
  collectableEvaluation,
  collectableJob,
  isCollectableDeployment,
  isCollectableNode,
  type Collectable,
  type Cutoffs,
} from './collectable.js';
import type { CoreLookup, CoreState } from './core-state.js';

/** Core evaluations have the highest priority. */
const CORE_PRIORITY = 32_767;
/** Core evaluations belong to no namespace. */
const CORE_NAMESPACE = '-';

/** Region state as the core scheduler needs it. The leader performs the deletions. */
export interface CoreStore {
  /** The newest state of this server. */
  state(): CoreState;
  deleteEvaluations(evaluationIds: readonly string[], allocationIds: readonly string[]): Promise<void>;
  /** Deletes jobs with all their versions, except those that are in use again. */
  deleteJobs(jobs: readonly JobKey[]): Promise<void>;
  /** Deletes nodes, except those that have returned. */
  deleteNodes(ids: readonly string[]): Promise<void>;
  /** Deletes deployments, except those that are active. */
  deleteDeployments(ids: readonly string[]): Promise<void>;
}

/** How long objects are kept after they end, in milliseconds. */
export interface CoreSchedulerOptions {
  /** Default 1 hour. */
  readonly evalThresholdMs?: number;
  /** Default 24 hours. */
  readonly batchEvalThresholdMs?: number;
  /** Default 4 hours. */
  readonly jobThresholdMs?: number;
  /** Default 24 hours. */
  readonly nodeThresholdMs?: number;
  /** Default 1 hour. */
  readonly deploymentThresholdMs?: number;
}

export interface CoreSchedulerDeps {
  readonly store: CoreStore;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Job ids of the core evaluations that the leader creates periodically. */
export const CORE_JOBS = ['eval-gc', 'job-gc', 'node-gc', 'deployment-gc'] as const;
/** Collects everything that has ended, regardless of age. */
export const FORCE_GC = 'force-gc';

const HOUR_MS = 3_600_000;
/** Maximum number of ids per write, which takes a few milliseconds. A job has several rows. */
const BATCH = 400;
const JOB_BATCH = 100;

/** Creates a core evaluation, which exists only in the broker. @param index - lowest state index to process it on */
export function coreEvaluation(
  jobId: (typeof CORE_JOBS)[number] | typeof FORCE_GC,
  index: number,
  random: Random,
): Evaluation {
  const job = { namespace: CORE_NAMESPACE, id: jobId, type: '_core', priority: CORE_PRIORITY, jobModifyIndex: 0 };
  return newEvaluation(job, { id: random.uuid(), triggeredBy: 'scheduled', modifyIndex: index, nowMs: 0 });
}

/** Claims lead a job back to its data when it runs again, which a launched job never does. */
const isKept = (job: Job, state: CoreState): boolean =>
  state.hasTag(job) || (job.status === 'dead' && job.parentId === '' && state.hasClaims(job));

/** Garbage collector: deletes evaluations, allocations, jobs, deployments and nodes that are no longer needed. */
export class CoreScheduler implements SchedulerContribution {
  readonly type = '_core';
  readonly #options: Required<CoreSchedulerOptions>;
  readonly #deps: CoreSchedulerDeps;
  readonly #watch: ClockWatch;

  constructor(options: CoreSchedulerOptions, deps: CoreSchedulerDeps) {
    this.#options = {
      evalThresholdMs: HOUR_MS,
      batchEvalThresholdMs: 24 * HOUR_MS,
      jobThresholdMs: 4 * HOUR_MS,
      nodeThresholdMs: 24 * HOUR_MS,
      deploymentThresholdMs: HOUR_MS,
      ...options,
    };
    this.#deps = deps;
    this.#watch = new ClockWatch(deps.clock);
  }

  async process({ jobId }: Pick<Evaluation, 'jobId'>): Promise<void> {
    switch (jobId) {
      case 'eval-gc':
        return this.#collectEvaluations(this.#cutoffs());
      case 'job-gc':
        return this.#collectJobs(this.#cutoffs());
      case 'node-gc':
        return this.#collectNodes(this.#cutoffs());
      case 'deployment-gc':
        return this.#collectDeployments(this.#cutoffs());
      case FORCE_GC: {
        const now = this.#deps.clock.now();
        const ends = { evaluations: now, batchEvaluations: now, jobs: now, nodes: now, deployments: now };
        const cutoffs = { ...this.#cutoffs(now), ...ends };
        // Otherwise, each job would have to be deleted in one write with all its deployments.
        await this.#collectDeployments(cutoffs);
        await this.#collectJobs(cutoffs);
        await this.#collectEvaluations(cutoffs);
        // Nodes go last, because a node with allocations cannot be collected.
        return this.#collectNodes(cutoffs);
      }
      default:
        throw new Error(`core scheduler cannot handle job '${jobId}'`);
    }
  }

  #cutoffs(now: number = this.#watch.cautiousNow()): Cutoffs {
    const { evalThresholdMs, batchEvalThresholdMs, jobThresholdMs, nodeThresholdMs, deploymentThresholdMs } =
      this.#options;
    return {
      now,
      dated: (row, timeMs) => now - this.#watch.ageMs(row, timeMs, now),
      evaluations: now - evalThresholdMs,
      batchEvaluations: now - batchEvalThresholdMs,
      jobs: now - jobThresholdMs,
      nodes: now - nodeThresholdMs,
      deployments: now - deploymentThresholdMs,
    };
  }

  #collectEvaluations(cutoffs: Cutoffs): Promise<void> {
    return this.#sweep(
      (state) => state.evaluations(),
      (evaluation, lookup) => collectableEvaluation(evaluation, lookup, cutoffs),
      (found) => this.#delete(found),
    );
  }

  #collectJobs(cutoffs: Cutoffs): Promise<void> {
    return this.#sweep(
      (state) => state.jobs(),
      (job, lookup, state) => (isKept(job, state) ? undefined : collectableJob(job, lookup, cutoffs)),
      (found) => this.#delete(found),
    );
  }

  #collectNodes(cutoffs: Cutoffs): Promise<void> {
    const { store, logger } = this.#deps;
    return this.#sweep(
      (state) => state.nodes(),
      (node, lookup) => (isCollectableNode(node, lookup, cutoffs) ? node.id : undefined),
      (ids) => {
        logger.debug('collecting unused nodes', { nodes: ids.length });
        return store.deleteNodes(ids);
      },
    );
  }

  #collectDeployments(cutoffs: Cutoffs): Promise<void> {
    const { store, logger } = this.#deps;
    return this.#sweep(
      (state) => state.deployments(),
      (deployment, lookup) => (isCollectableDeployment(deployment, lookup, cutoffs) ? deployment.id : undefined),
      async (ids) => {
        logger.debug('collecting terminal deployments', { deployments: ids.length });
        await store.deleteDeployments(ids);
      },
    );
  }

  /** Walks one table in slices, and deletes what it finds on the way, so that it holds only one batch at a time. */
  async #sweep<Row, Found>(
    rowsOf: (state: CoreState) => Iterable<Row>,
    examine: (row: Row, lookup: CoreLookup, state: CoreState) => Found | undefined,
    remove: (batch: readonly Found[]) => Promise<void>,
  ): Promise<void> {
    const state = this.#deps.store.state();
    const turns = new TimeSlicer(this.#deps.clock);
    const lookup = state.lookup();
    const batch: Found[] = [];
    for (const row of rowsOf(state)) {
      if (turns.isOver) await turns.next();
      const found = examine(row, lookup, state);
      if (found !== undefined) batch.push(found);
      if (batch.length === BATCH) await remove(batch.splice(0));
    }
    if (batch.length > 0) await remove(batch);
  }

  /**
   * Deletes allocations before their evaluations, and evaluations before their jobs, so that an interrupted run can
   * find the rest.
   */
  async #delete(found: readonly Collectable[]): Promise<void> {
    const { store, logger } = this.#deps;
    const jobs = found.flatMap((each) => each.jobs);
    const evaluationIds = found.flatMap((each) => each.evaluationIds);
    const allocationIds = found.flatMap((each) => each.allocationIds);
    logger.debug('collecting unused jobs and evaluations', {
      jobs: jobs.length,
      evaluations: evaluationIds.length,
      allocations: allocationIds.length,
    });
    for (let at = 0; at < allocationIds.length; at += BATCH) {
      await store.deleteEvaluations([], allocationIds.slice(at, at + BATCH));
    }
    for (let at = 0; at < evaluationIds.length; at += BATCH) {
      await store.deleteEvaluations(evaluationIds.slice(at, at + BATCH), []);
    }
    for (let at = 0; at < jobs.length; at += JOB_BATCH) await store.deleteJobs(jobs.slice(at, at + JOB_BATCH));
  }
}
