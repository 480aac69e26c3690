import type { Allocation, Evaluation } from '@steppe/domain';
import { DEPLOYMENT_TEXTS, isActiveDeployment, isServerTerminal, withTransition } from '@steppe/domain/internal';
import type { Clock, Logger, Timer } from '@steppe/runtime';
import { ClockWatch } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { isReplaceable } from '../reconcile/reschedule.js';
import { failedDeployment } from './deployment-failure.js';
import {
  isOfCurrentJob,
  type DecideDeployment,
  type DeploymentChange,
  type DeploymentStore,
  type DeploymentView,
} from './deployment-store.js';
import { lateGroups, progressDeadline, withStartedDeadlines } from './progress-deadline.js';
import { automaticPromotion } from './promotion.js';

export interface DeploymentWatcherOptions {
  /** Rate limit for reading deployments from the state; default 100. */
  readonly readsPerSecond?: number;
}

export interface DeploymentWatcherDeps {
  readonly store: DeploymentStore;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** How long changes to a deployment are coalesced into one evaluation, in milliseconds. */
const COALESCE_MS = 1_000;
/** Window in which the evaluations of all deployments are batched into one write, in milliseconds. */
const BATCH_MS = 250;
const RETRY_MS = 5_000;
/** Nodes cannot report health while there is no leader, and need this long to find the new one. */
const FAILOVER_GRACE_MS = 60_000;
/** The time that the stored deadlines get to follow a jump of the clock. */
const JUMP_GRACE_MS = 10_000;

/** In-memory state of an active deployment. The next leader does not need it. */
interface Watched {
  /** Set while changes are being coalesced. */
  coalescing?: Timer | undefined;
  /** Fires at the next deadline, or to retry a failed write. */
  next?: Timer | undefined;
  /** Set for a deployment that an earlier leader began, or that has seen a jump; monotonic milliseconds. */
  graceEndMs?: number;
}

/**
 * Drives deployments: evaluates their jobs as allocations become healthy, promotes canaries, and fails deployments that
 * make no progress. Runs on the leader, and needs only the stored state to resume.
 */
export class DeploymentWatcher {
  readonly #deps: DeploymentWatcherDeps;
  readonly #watch: ClockWatch;
  readonly #gapMs: number;
  readonly #watched = new Map<string, Watched>();
  /** Queue of deployments to reconcile. */
  readonly #changed = new Set<string>();
  readonly #collected = new Set<string>();
  #isWatching = false;
  #reconcileTimer: Timer | undefined;
  #writeTimer: Timer | undefined;
  /** Monotonic milliseconds. */
  #nextReadMs = 0;

  constructor({ readsPerSecond = 100 }: DeploymentWatcherOptions, deps: DeploymentWatcherDeps) {
    this.#gapMs = 1_000 / Math.max(1, readsPerSecond);
    this.#deps = deps;
    this.#watch = new ClockWatch(deps.clock);
  }

  /** Starts to watch all active deployments. Does nothing if it is watching already. */
  start(): void {
    if (this.#isWatching) return;
    this.#isWatching = true;
    const graceEndMs = this.#deps.clock.monotonic() + FAILOVER_GRACE_MS;
    for (const id of this.#deps.store.activeDeployments()) {
      this.#watched.set(id, { graceEndMs });
      this.deploymentChanged(id);
    }
  }

  stop(): void {
    this.#isWatching = false;
    for (const id of this.#watched.keys()) this.#forget(id);
    for (const timer of [this.#reconcileTimer, this.#writeTimer]) timer?.cancel();
    this.#reconcileTimer = undefined;
    this.#writeTimer = undefined;
    this.#changed.clear();
    this.#collected.clear();
  }

  /** Call this after each write of a deployment, and after its deletion. */
  deploymentChanged(id: string): void {
    if (!this.#isWatching) return;
    if (!this.#watched.has(id)) this.#watched.set(id, {});
    this.#changed.add(id);
    const { clock } = this.#deps;
    this.#reconcileTimer ??= clock.setTimer(Math.max(0, this.#nextReadMs - clock.monotonic()), () => this.#reconcile());
  }

  /** Call this after each write of an allocation that belongs to a deployment and has reported its health. */
  allocationChanged(deploymentId: string): void {
    if (this.#watched.has(deploymentId)) this.deploymentChanged(deploymentId);
  }

  #reconcile(): void {
    const { store, clock } = this.#deps;
    const [id] = this.#changed;
    this.#reconcileTimer = undefined;
    if (id === undefined) return;
    this.#changed.delete(id);
    this.#nextReadMs = clock.monotonic() + this.#gapMs;
    if (this.#changed.size > 0) this.#reconcileTimer = clock.setTimer(this.#gapMs, () => this.#reconcile());
    const view = store.deployment(id);
    const watched = this.#watched.get(id);
    if (watched === undefined) return;
    if (view === undefined || !isActiveDeployment(view.deployment)) {
      this.#forget(id);
      return;
    }
    const nowMs = clock.now();
    if (this.#watch.takeJumpMs() !== 0) {
      for (const each of this.#watched.values())
        each.graceEndMs = Math.max(each.graceEndMs ?? 0, clock.monotonic() + JUMP_GRACE_MS);
    }
    const graceEndMs = watched.graceEndMs === undefined ? 0 : nowMs + watched.graceEndMs - clock.monotonic();
    if (urgentStep(view, nowMs, graceEndMs) !== undefined) {
      void this.#write([id], (newest) => urgentStep(newest, nowMs, graceEndMs));
      return;
    }
    // Finding the next step reads all allocations of the job, which is needless while one is scheduled.
    if (watched.coalescing === undefined && nextStep(view) !== undefined) {
      watched.coalescing = clock.setTimer(COALESCE_MS, () => this.#collect(id));
    }
    const dueMs = nextReconcileMs(view);
    this.#reconcileAt(id, dueMs && Math.max(dueMs, graceEndMs));
  }

  /** Schedules the next reconciliation of a deployment, replacing any earlier schedule. */
  #reconcileAt(id: string, atMs: number | undefined): void {
    const { clock } = this.#deps;
    const watched = this.#watched.get(id);
    if (watched === undefined) return;
    watched.next?.cancel();
    if (atMs === undefined) return;
    watched.next = clock.setTimer(Math.max(0, atMs - clock.now()), () => this.deploymentChanged(id));
  }

  #collect(id: string): void {
    this.#collected.add(id);
    this.#writeTimer ??= this.#deps.clock.setTimer(BATCH_MS, () => {
      this.#writeTimer = undefined;
      const ids = [...this.#collected];
      this.#collected.clear();
      for (const each of ids) {
        const watched = this.#watched.get(each);
        if (watched !== undefined) watched.coalescing = undefined;
      }
      void this.#write(ids, nextStep);
    });
  }

  /** Never rejects: a failed write is retried as long as this server leads. */
  async #write(ids: readonly string[], decide: DecideDeployment): Promise<void> {
    const { store, clock, logger } = this.#deps;
    try {
      await store.change(ids, decide);
    } catch (error) {
      if (!this.#isWatching) return;
      logger.warn('failed to update deployments', { deployments: ids.length, error: errorMessage(error) });
      for (const id of ids) this.#reconcileAt(id, clock.now() + RETRY_MS);
    }
  }

  #forget(id: string): void {
    const watched = this.#watched.get(id);
    watched?.coalescing?.cancel();
    watched?.next?.cancel();
    this.#watched.delete(id);
  }
}

/**
 * A change that is not batched, such as failing or promoting a deployment; `undefined` if none is due.
 * @param graceEndMs - no progress deadline is enforced before this time
 */
function urgentStep(view: DeploymentView, nowMs: number, graceEndMs = 0): DeploymentChange | undefined {
  if (!isFollowed(view)) return undefined;
  const hopeless = unhealthyAllocations(view).filter((each) => !mayBeReplaced(view, each));
  if (hopeless.length > 0) {
    const groups = hopeless.map(({ taskGroup }) => taskGroup);
    return failedDeployment(view, { text: DEPLOYMENT_TEXTS.unhealthyAllocations, groups });
  }
  const late = nowMs < graceEndMs ? [] : lateGroups(view.deployment, nowMs);
  if (late.length > 0) return failedDeployment(view, { text: DEPLOYMENT_TEXTS.progressDeadline, groups: late });
  // Earlier releases wrote no deadline before the first placement.
  const started = withStartedDeadlines(view.deployment, nowMs);
  return started === view.deployment ? automaticPromotion(view, nowMs) : { deployment: started };
}

/**
 * The regular step: marks unhealthy allocations for rescheduling, and evaluates the job if an allocation has become
 * healthy since its last evaluation.
 */
function nextStep(view: DeploymentView): DeploymentChange | undefined {
  if (!isFollowed(view)) return undefined;
  const unmarked = unhealthyAllocations(view).filter(({ desiredTransition }) => desiredTransition?.reschedule !== true);
  if (unmarked.length > 0) return { allocations: unmarked.map((each) => withTransition(each, { reschedule: true })) };
  const seen = view.evaluations.reduce((highest, each) => Math.max(highest, seenIndex(each)), 0);
  const hasNewHealthy = view.allocations.some(
    ({ deploymentStatus: health }) => health?.healthy === true && health.modifyIndex > seen,
  );
  return hasNewHealthy ? {} : undefined;
}

/** When to reconcile a deployment even if nothing changes, in Unix milliseconds; `undefined` for never. */
const nextReconcileMs = (view: DeploymentView): number | undefined =>
  isFollowed(view) ? progressDeadline(view.deployment) : undefined;

const isFollowed = (view: DeploymentView): boolean => isActiveDeployment(view.deployment) && isOfCurrentJob(view);

/** Lowest state index that an evaluation has seen or will see. */
const seenIndex = ({ status, snapshotIndex, createIndex }: Evaluation): number =>
  status === 'canceled' ? 0 : snapshotIndex || createIndex;

/**
 * Unhealthy allocations, except stopped and lost ones, which had no chance and say nothing about the version.
 */
const unhealthyAllocations = (view: DeploymentView): readonly Allocation[] =>
  (view.unhealthy ?? view.allocations).filter(
    (each) => each.deploymentStatus?.healthy === false && !isServerTerminal(each) && each.clientStatus !== 'lost',
  );

/** Whether an unhealthy allocation is replaced, or will be once it fails. */
function mayBeReplaced({ deployment, job }: DeploymentView, allocation: Allocation): boolean {
  if (job?.type !== 'service' || deployment.taskGroups[allocation.taskGroup]?.progressDeadlineMs === 0) return false;
  const policy = job.taskGroups.find(({ name }) => name === allocation.taskGroup)?.reschedulePolicy;
  // It may have outlived the replacement that it got during a disconnect.
  return isReplaceable({ ...allocation, clientStatus: 'failed', nextAllocation: '' }, policy);
}
