import { newEvaluation, type Allocation, type Job } from '@steppe/domain';
import { isClientTerminal } from '@steppe/domain/internal';
import type { DeploymentChange, DeploymentView } from '@steppe/scheduler';
import type { Indexed, StateStore, StateTransaction } from '@steppe/state';
import { isSteppeError } from '@steppe/values';
import { revertToVersion } from '../jobs/put-job.js';
import { SERVER_AUTHOR, type JobAuthor } from '../jobs/store-job.js';
import { writeInBatches } from '../scheduling/write-in-batches.js';
import { putDesiredAllocations, putEvaluations } from '../scheduling/region-writes.js';
import { putDeployments, readDeployment } from './deployment-rows.js';

/** Details of a write that must not differ if its transaction runs again. */
export interface ChangeStamp extends Pick<JobAuthor, 'authorize'> {
  /** Id of the evaluation of the job; empty for none. */
  readonly evalId: string;
  readonly nowMs: number;
  /** `server.job_tracked_versions`. */
  readonly trackedVersions: number;
  /** The type of the events; default: a promotion, or a new status if the change includes one. */
  readonly changeName?: string;
}

export type Decide = (view: DeploymentView, tx: StateTransaction) => DeploymentChange | undefined;

/** Writes a deployment change together with its follow-up evaluation. */
export function putDeploymentChange(
  tx: StateTransaction,
  view: DeploymentView,
  { deployment, allocations = [], revertTo }: DeploymentChange,
  stamp: ChangeStamp,
): void {
  const { evalId, nowMs } = stamp;
  if (deployment !== undefined) {
    const isPromotion = deployment.status === view.deployment.status;
    const name = stamp.changeName ?? (isPromotion ? 'DeploymentPromotion' : 'DeploymentStatusUpdate');
    putDeployments(tx, [{ ...deployment, modifyTimeMs: nowMs, namedChange: { name, modifyIndex: 0 } }]);
  }
  putDesiredAllocations(
    tx,
    allocations.map((each) => changedAt(each, nowMs)),
  );
  // A rollback must be possible while registration is disabled.
  const author = { ...SERVER_AUTHOR, authorize: stamp.authorize };
  const job: Job | undefined = revertTo === undefined ? view.job : revertToVersion(tx, revertTo, { ...stamp, author });
  if (job === undefined || evalId === '') return;
  const { id: deploymentId, evalPriority } = view.deployment;
  const evaluated = { ...job, priority: evalPriority || job.priority };
  putEvaluations(tx, [
    newEvaluation(evaluated, { id: evalId, triggeredBy: 'deployment-watcher', deploymentId, nowMs }),
  ]);
}

/** If the task states do not say when an allocation ended, its modify time does. */
const changedAt = (allocation: Allocation, nowMs: number): Allocation =>
  isClientTerminal(allocation) ? allocation : { ...allocation, modifyTimeMs: nowMs };

/**
 * Computes a deployment change from the latest state, and writes it in the same transaction.
 * @returns the change; `undefined` if there was none, or no such deployment
 */
export function changeDeployment(
  state: StateStore,
  id: string,
  decide: Decide,
  stamp: ChangeStamp,
  options?: { readonly canSplit: boolean },
): Promise<Indexed<DeploymentChange | undefined>> {
  return state.transact((tx) => {
    const { view, change } = decided(tx, id, decide);
    if (view !== undefined && change !== undefined) putDeploymentChange(tx, view, change, stamp);
    return change;
  }, options);
}

/**
 * Like {@link changeDeployment}. If the change is too large for the engine, the allocations are written first, so that
 * the evaluation finds all of them.
 */
export async function changeDeploymentInBatches(
  state: StateStore,
  id: string,
  decide: Decide,
  stamp: ChangeStamp,
): Promise<Indexed<DeploymentChange | undefined>> {
  try {
    return await changeDeployment(state, id, decide, stamp, { canSplit: true });
  } catch (error) {
    if (!isSteppeError(error, 'STATE_TRANSACTION_TOO_LARGE')) throw error;
  }
  const allocationsIn = (tx: StateTransaction) => decided(tx, id, decide).change?.allocations ?? [];
  const { value: ids } = await state.transact((tx) => allocationsIn(tx).map((each) => each.id));
  await writeInBatches(ids, async (part, options) => {
    const { index } = await state.transact((tx) => {
      const wanted = new Set(part);
      const allocations = allocationsIn(tx).filter((each) => wanted.has(each.id));
      putDesiredAllocations(
        tx,
        allocations.map((each) => changedAt(each, stamp.nowMs)),
      );
    }, options);
    return index;
  });
  return state.transact((tx) => {
    const { view, change = {} } = decided(tx, id, decide);
    if (view !== undefined) putDeploymentChange(tx, view, { ...change, allocations: [] }, stamp);
    return view && change;
  });
}

function decided(tx: StateTransaction, id: string, decide: Decide) {
  const view = readDeployment(tx, id);
  return { view, change: view && decide(view, tx) };
}
