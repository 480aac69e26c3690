import { parseRollback, sameSpecification } from '@steppe/domain/internal';
import type { DeploymentChange, DeploymentView } from '@steppe/scheduler';
import type { StateReader } from '@steppe/state';
import { rollbackObjections } from '../apps/reverted-values.js';
import { objectionsOf, type Review } from '../jobs/admission/verdict.js';

/** Applies admission rules, and the rule for stored values, to a rollback. If they object, the deployment still fails, and its description says why. */
export function reviewRevert(
  review: Review,
  reader: StateReader,
  view: DeploymentView,
  change: DeploymentChange,
): DeploymentChange {
  const { revertTo, deployment = view.deployment } = change;
  if (revertTo === undefined) return change;
  const verdict = review(reader, revertTo, 'auto-revert');
  const isPointless = verdict.job !== revertTo && view.job !== undefined && sameSpecification(verdict.job, view.job);
  const reasons = [
    ...objectionsOf(verdict),
    ...(view.job === undefined ? [] : rollbackObjections(reader, view.job, revertTo)),
    ...(isPointless ? ['admission rules turn it into the current job'] : []),
  ];
  if (reasons.length === 0) return { ...change, revertTo: verdict.job };
  const cause = parseRollback(deployment.statusDescription)?.cause ?? deployment.statusDescription;
  const statusDescription = `${cause} - not rolling back to stable job version ${revertTo.version}: ${reasons.join('; ')}`;
  return { ...change, deployment: { ...deployment, statusDescription }, revertTo: undefined };
}
