import type { Allocation, Deployment } from '@steppe/domain';
import { DEPLOYMENT_TEXTS, isActiveDeployment, problemText } from '@steppe/domain/internal';
import type { Clock, Random } from '@steppe/runtime';
import type { DeploymentChange, DeploymentView } from '@steppe/scheduler';
import { failedDeployment, pausedOrResumed, promotion, withHealth } from '@steppe/scheduler/internal';
import type { StateStore, StateTransaction } from '@steppe/state';
import { ALLOCATIONS } from '@steppe/state/internal';
import { goQuote } from '@steppe/values';
import { regionError } from '../errors.js';
import { withReview, type WithAdmissions } from '../jobs/admission/job-admissions.js';
import type { JobSettings } from '../jobs/job-settings.js';
import type { JobAuthor } from '../jobs/store-job.js';
import { changeDeployment, changeDeploymentInBatches } from './deployment-changes.js';
import { reviewRevert } from './review-revert.js';

export interface DeploymentsDeps extends WithAdmissions {
  readonly state: StateStore;
  readonly clock: Clock;
  readonly random: Random;
}

/** Result of a write to a deployment. */
export interface DeploymentWrite {
  /** Empty if there is no evaluation. */
  readonly evalId: string;
  readonly evalCreateIndex: number;
  readonly deploymentModifyIndex: number;
  /** The older version that was registered again, if the job was reverted. */
  readonly revertedJobVersion: number | undefined;
  /** Index of the write. */
  readonly index: number;
}

/** Ids of the allocations that a request marks as healthy or unhealthy. */
export interface ReportedHealth {
  readonly healthy: readonly string[];
  readonly unhealthy: readonly string[];
}

/** For each action: the type of its events, and its error if the deployment is terminal. */
const ACTIONS = {
  promote: { eventType: 'DeploymentPromotion', ifTerminal: "can't promote terminal deployment" },
  pause: { eventType: 'DeploymentStatusUpdate', ifTerminal: "can't pause terminal deployment" },
  resume: { eventType: 'DeploymentStatusUpdate', ifTerminal: "can't resume terminal deployment" },
  fail: { eventType: 'DeploymentStatusUpdate', ifTerminal: "can't fail terminal deployment" },
  setHealth: {
    eventType: 'DeploymentAllocHealth',
    ifTerminal: "can't set health of allocations for a terminal deployment",
  },
} as const;

/** Applies API requests to active deployments, each in one transaction with its follow-up evaluation. */
export class Deployments {
  readonly #settings: Pick<JobSettings, 'trackedVersions'>;
  readonly #deps: DeploymentsDeps;

  constructor(settings: Pick<JobSettings, 'trackedVersions'>, deps: DeploymentsDeps) {
    this.#settings = settings;
    this.#deps = deps;
  }

  /**
   * Promotes the canaries of groups.
   * @throws DEPLOYMENT_NOT_FOUND, DEPLOYMENT_REFUSED, and what a transaction throws
   */
  promote(id: string, { groups }: { readonly groups: readonly string[] | 'all' }): Promise<DeploymentWrite> {
    return this.#write(id, 'promote', (view, nowMs) => {
      const unknown = groups === 'all' ? undefined : groups.find((name) => !(name in view.deployment.taskGroups));
      if (unknown !== undefined) throw refused(`deployment has no task group ${goQuote(unknown)}`);
      const { change, problems } = promotion(view, { groups, nowMs });
      if (problems.length > 0) throw refused(problemText(problems).trimEnd());
      return change;
    });
  }

  /**
   * Pauses a deployment, or resumes it. A paused one replaces nothing, and has no deadline.
   * @throws DEPLOYMENT_NOT_FOUND, DEPLOYMENT_REFUSED, and what a transaction throws
   */
  pause(id: string, isPaused: boolean): Promise<DeploymentWrite> {
    const decide = ({ deployment }: DeploymentView, nowMs: number): DeploymentChange => ({
      deployment: pausedOrResumed(deployment, isPaused, nowMs),
    });
    return this.#write(id, isPaused ? 'pause' : 'resume', decide, { isEvaluated: !isPaused });
  }

  /** Fails a deployment, which may revert its job. @throws as {@link pause} */
  fail(id: string, { authorize, caller }: Author = {}): Promise<DeploymentWrite> {
    const decide: Decide = (view) => failedDeployment(view, { text: DEPLOYMENT_TEXTS.failedByRequest });
    return this.#write(id, 'fail', decide, { authorize, caller });
  }

  /** Sets the health of allocations. An unhealthy one fails the deployment. @throws as {@link pause} */
  async setHealth(id: string, health: ReportedHealth, { authorize, caller }: Author = {}): Promise<DeploymentWrite> {
    const { healthy, unhealthy } = health;
    const both = healthy.find((each) => unhealthy.includes(each));
    if (healthy.length + unhealthy.length === 0) {
      throw refused('must specify at least one healthy/unhealthy allocation ID');
    }
    if (both !== undefined) throw refused(`alloc ${goQuote(both)} cannot be healthy and unhealthy`);
    const decide: Decide = (view, nowMs, tx) => withReportedHealth(view, health, { nowMs, tx });
    return this.#write(id, 'setHealth', decide, { allowsBatches: false, authorize, caller });
  }

  async #write(
    id: string,
    action: keyof typeof ACTIONS,
    decide: Decide,
    { isEvaluated = true, allowsBatches = true, authorize, caller }: WriteOptions = {},
  ): Promise<DeploymentWrite> {
    const { state, clock, random } = this.#deps;
    const nowMs = clock.now();
    const stamp = {
      evalId: isEvaluated ? random.uuid() : '',
      nowMs,
      trackedVersions: this.#settings.trackedVersions,
      changeName: ACTIONS[action].eventType,
      authorize,
    };
    const decideIfActive = (view: DeploymentView, tx: StateTransaction): DeploymentChange => {
      if (!isActiveDeployment(view.deployment)) throw refused(ACTIONS[action].ifTerminal);
      return decide(view, nowMs, tx);
    };
    const write = allowsBatches ? changeDeploymentInBatches : changeDeployment;
    const { index, value: change } = await withReview(this.#deps, { caller }, (review) =>
      write(state, id, (view, tx) => reviewRevert(review, tx, view, decideIfActive(view, tx)), stamp),
    );
    if (change === undefined) throw regionError('DEPLOYMENT_NOT_FOUND');
    return {
      evalId: stamp.evalId,
      evalCreateIndex: isEvaluated ? index : 0,
      deploymentModifyIndex: index,
      revertedJobVersion: change.revertTo?.version,
      index,
    };
  }
}

type Author = Pick<JobAuthor, 'authorize' | 'caller'>;

interface WriteOptions extends Author {
  readonly isEvaluated?: boolean;
  /** Whether changed allocations may be written before the rest. */
  readonly allowsBatches?: boolean;
}

type Decide = (view: DeploymentView, nowMs: number, tx: StateTransaction) => DeploymentChange;

const refused = (reason: string) => regionError('DEPLOYMENT_REFUSED', reason);

function withReportedHealth(
  view: DeploymentView,
  { healthy, unhealthy }: ReportedHealth,
  { nowMs, tx }: { readonly nowMs: number; readonly tx: StateTransaction },
): DeploymentChange {
  let deployment: Deployment = view.deployment;
  const allocations: Allocation[] = [];
  const known = new Map(view.allocations.map((each) => [each.id, each]));
  for (const id of new Set([...healthy, ...unhealthy])) {
    const before = known.get(id);
    if (before === undefined) {
      const isElsewhere = tx.get(ALLOCATIONS, id) !== undefined;
      throw refused(
        isElsewhere
          ? `alloc ${goQuote(id)} is not part of deployment ${goQuote(deployment.id)}`
          : `unknown alloc ${goQuote(id)}`,
      );
    }
    const canary = before.deploymentStatus?.canary ?? false;
    const status = { healthy: healthy.includes(id), timestampMs: nowMs, canary, modifyIndex: 0 };
    const after = { ...before, deploymentStatus: status };
    deployment = withHealth(deployment, before, after, nowMs);
    allocations.push(after);
  }
  if (unhealthy.length === 0) return { deployment, allocations };
  const failure = { text: DEPLOYMENT_TEXTS.unhealthyAllocations, tellsMissingVersion: false };
  return { ...failedDeployment({ ...view, deployment }, failure), allocations };
}
