import type { Deployment } from '@steppe/api';
import { client } from '../../data/client.js';
import { Action } from '../../parts/action.js';
import { Label } from '../../parts/label.js';

interface Props {
  readonly of: Deployment;
  /** Those before it, the newest first. */
  readonly earlier: readonly Deployment[];
}

/** The latest deployment of a job, which users can promote or fail. */
export function DeploymentPart({ of: deployment, earlier }: Props) {
  const { ID, Namespace, Status, StatusDescription, TaskGroups } = deployment;
  const groups = Object.entries(TaskGroups ?? {});
  const isActive = ['running', 'paused', 'pending', 'blocked'].includes(Status);
  const unpromoted = groups.filter(([, { DesiredCanaries, Promoted }]) => DesiredCanaries > 0 && !Promoted);
  const areHealthy = unpromoted.every(([, { DesiredCanaries, HealthyAllocs }]) => HealthyAllocs >= DesiredCanaries);
  const promote = async (): Promise<string> => {
    await client.put('/v1/deployment/promote/{id}', { id: ID }, { DeploymentID: ID, All: true });
    return 'Promoted.';
  };
  const fail = async (): Promise<string> => {
    await client.put('/v1/deployment/fail/{id}', { id: ID });
    return 'Failed.';
  };
  return (
    <section aria-labelledby="deployment">
      <h2 id="deployment">Deployment</h2>
      <p>
        <Label status={Status} /> {StatusDescription}
      </p>
      <ul class="plain">
        {groups.map(([name, group]) => (
          <li key={name}>
            {name}: {group.HealthyAllocs} of {group.DesiredTotal} healthy
            {group.DesiredCanaries > 0
              ? `, ${group.PlacedCanaries?.length ?? 0} of ${group.DesiredCanaries} canaries`
              : ''}
          </li>
        ))}
      </ul>
      {isActive ? (
        <div class="actions">
          {unpromoted.length > 0 ? (
            <Action
              needs={`NsOpAnyOf ${Namespace} submit-job promote-deployment`}
              isDisabled={!areHealthy}
              run={promote}
            >
              Promote
            </Action>
          ) : null}
          <Action
            needs={`NsOpAnyOf ${Namespace} submit-job fail-deployment`}
            run={fail}
            consequence="The deployment will fail. Groups with auto_revert will revert to their last stable version."
          >
            Fail
          </Action>
        </div>
      ) : null}
      {earlier.length === 0 ? null : (
        <details>
          <summary>Earlier deployments</summary>
          <ul class="plain">
            {earlier.map((each) => (
              <li key={each.ID}>
                Version {each.JobVersion}: <Label status={each.Status} />{' '}
                <span class="quiet">{each.StatusDescription}</span>
              </li>
            ))}
          </ul>
        </details>
      )}
    </section>
  );
}
