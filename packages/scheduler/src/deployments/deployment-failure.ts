import { rollbackSuffix, sameSpecification } from '@steppe/domain/internal';
import { isOfCurrentJob, type DeploymentChange, type DeploymentView } from './deployment-store.js';

export interface DeploymentFailure {
  /** One of `DEPLOYMENT_TEXTS`. */
  readonly text: string;
  /** The groups that failed; default: all. */
  readonly groups?: readonly string[];
  /** Whether the description mentions that there is no version to revert to; default true. */
  readonly tellsMissingVersion?: boolean;
}

/** Fails a deployment. If a group that failed has `auto_revert`, the job reverts to its last stable version. */
export function failedDeployment(view: DeploymentView, failure: DeploymentFailure): DeploymentChange {
  const { suffix, revertTo } = revertOf(view, failure);
  const statusDescription = `${failure.text}${suffix}`;
  return { deployment: { ...view.deployment, status: 'failed', statusDescription }, revertTo };
}

function revertOf(
  view: DeploymentView,
  { groups, tellsMissingVersion = true }: DeploymentFailure,
): Pick<DeploymentChange, 'revertTo'> & { readonly suffix: string } {
  const { deployment, job, versions } = view;
  const failed = groups ?? Object.keys(deployment.taskGroups);
  const isWanted = failed.some((name) => deployment.taskGroups[name]?.autoRevert === true);
  // A newer version replaces this one anyway.
  if (!isWanted || job === undefined || !isOfCurrentJob(view)) return { suffix: '' };
  const stable = versions.find((version) => version.stable && !version.stop);
  if (stable === undefined) {
    return { suffix: tellsMissingVersion ? ' - no stable job version to auto revert to' : '' };
  }
  if (sameSpecification(stable, job)) {
    return {
      suffix: ` - not rolling back to stable job version ${stable.version} as current job has same specification`,
    };
  }
  return { suffix: rollbackSuffix(stable.version), revertTo: stable };
}
