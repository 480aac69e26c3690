import type { Clock, Random } from '@steppe/runtime';
import type { DecideDeployment, DeploymentStore, DeploymentView } from '@steppe/scheduler';
import type { StateStore } from '@steppe/state';
import { DEPLOYMENTS } from '@steppe/state/internal';
import { isSteppeError } from '@steppe/values';
import { withReview, type WithAdmissions } from '../jobs/admission/job-admissions.js';
import type { JobSettings } from '../jobs/job-settings.js';
import { changeDeploymentInBatches, putDeploymentChange, type ChangeStamp, type Decide } from './deployment-changes.js';
import { readDeployment } from './deployment-rows.js';
import { reviewRevert } from './review-revert.js';

export interface StateBackedDeploymentStoreDeps extends WithAdmissions {
  readonly state: StateStore;
  readonly clock: Clock;
  readonly random: Random;
}

/** Stores deployments in the region's {@link StateStore}. Only the leader can write. */
export class StateBackedDeploymentStore implements DeploymentStore {
  readonly #settings: Pick<JobSettings, 'trackedVersions'>;
  readonly #deps: StateBackedDeploymentStoreDeps;

  constructor(settings: Pick<JobSettings, 'trackedVersions'>, deps: StateBackedDeploymentStoreDeps) {
    this.#settings = settings;
    this.#deps = deps;
  }

  activeDeployments(): readonly string[] {
    return [...this.#deps.state.snapshot().find(DEPLOYMENTS, 'active', 'true')].map(({ id }) => id);
  }

  deployment(id: string): DeploymentView | undefined {
    return readDeployment(this.#deps.state.snapshot(), id);
  }

  async change(ids: readonly string[], decide: DecideDeployment): Promise<void> {
    try {
      await withReview(this.#deps, {}, (review) =>
        this.#change(ids, (view, tx) => {
          const change = decide(view);
          return change && reviewRevert(review, tx, view, change);
        }),
      );
    } catch (error) {
      if (ids.length === 1 || !isSteppeError(error, 'JOB_ADMISSION_CONFLICT')) throw error;
      // In one transaction, a rollback can change what the rules have read for the next.
      for (const id of ids) await this.change([id], decide);
    }
  }

  async #change(ids: readonly string[], decide: Decide): Promise<void> {
    const { state } = this.#deps;
    const stamped = ids.map((id) => ({ id, stamp: this.#stamp() }));
    try {
      await state.transact(
        (tx) => {
          for (const { id, stamp } of stamped) {
            const view = readDeployment(tx, id);
            const change = view && decide(view, tx);
            if (view !== undefined && change !== undefined) putDeploymentChange(tx, view, change, stamp);
          }
        },
        { canSplit: true },
      );
      return;
    } catch (error) {
      if (!isSteppeError(error, 'STATE_TRANSACTION_TOO_LARGE')) throw error;
    }
    for (const { id, stamp } of stamped) await changeDeploymentInBatches(state, id, decide, stamp);
  }

  #stamp(): ChangeStamp {
    const { clock, random } = this.#deps;
    return { evalId: random.uuid(), nowMs: clock.now(), trackedVersions: this.#settings.trackedVersions };
  }
}
