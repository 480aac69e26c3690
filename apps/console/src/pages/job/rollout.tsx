import type { Deployment, DeploymentState } from '@steppe/api';
import { ChevronsUp, Pause, Play } from 'lucide-preact';
import { client } from '../../data/client.js';
import { Action } from '../../parts/action.js';
import { Callout } from '../../parts/callout.js';
import { Facts } from '../../parts/facts.js';
import { Moment, msOf } from '../../parts/moment.js';
import { Bounded } from './bounded.js';
import { hasCanaries, isPromotable, needsPromotion, progressOf } from './deployment-progress.js';

const isReady = ({ TaskGroups }: Deployment): boolean =>
  Object.values(TaskGroups ?? {})
    .filter(hasCanaries)
    .every(isPromotable);

interface PromoteProps {
  readonly deployment: Deployment;
  /** Without it, all groups are promoted, as the primary action of the page. */
  readonly group?: string;
}

export function Promote({ deployment, group }: PromoteProps) {
  const { ID, Namespace } = deployment;
  const isAll = group === undefined;
  const promote = async (): Promise<string> => {
    const groups = isAll ? { All: true } : { Groups: [group] };
    await client.put('/v1/deployment/promote/{id}', { id: ID }, { DeploymentID: ID, ...groups });
    return 'Promoted the canaries.';
  };
  return (
    <Action
      kind={isAll ? 'primary' : undefined}
      icon={ChevronsUp}
      needs={`NsOpAnyOf ${Namespace} submit-job promote-deployment`}
      isDisabled={isAll && !isReady(deployment)}
      run={promote}
    >
      {isAll ? 'Promote' : 'Promote group'}
    </Action>
  );
}

interface GroupProps {
  readonly deployment: Deployment;
  readonly name: string;
  readonly group: DeploymentState;
}

function GroupProgress({ deployment, name, group }: GroupProps) {
  const { text, total, healthy, starting, unhealthy } = progressOf(group);
  const { DesiredTotal, PlacedAllocs, UnhealthyAllocs, RequireProgressBy } = group;
  const deadlineMs = Date.parse(RequireProgressBy ?? '');
  // The deadline does not apply while a user is awaited.
  const isDue = deadlineMs > 0 && deployment.Status === 'running' && !isPromotable(group) && healthy < total;
  const parts = { success: healthy, info: starting, danger: unhealthy };
  return (
    <li>
      <strong title={name}>{name}</strong>
      <span class="rollout-bar" aria-hidden="true">
        {Object.entries(parts).map(([tone, count]) => (
          <i key={tone} class={`tone-${tone}`} style={{ width: `${(100 * count) / Math.max(1, total)}%` }} />
        ))}
      </span>
      <span>{text}</span>
      <Facts
        isInline
        of={[
          ['Desired', DesiredTotal],
          ['Placed', PlacedAllocs],
          ['Unhealthy', UnhealthyAllocs === 0 ? undefined : UnhealthyAllocs],
          ['Progress deadline', isDue ? <Moment key="at" at={deadlineMs} /> : undefined],
        ]}
      />
      <span>{isPromotable(group) ? <Promote deployment={deployment} group={name} /> : null}</span>
    </li>
  );
}

function titleOf(deployment: Deployment): string {
  const { Status, JobVersion } = deployment;
  if (Status !== 'running') return `The deployment of version ${JobVersion} is ${Status}`;
  return needsPromotion(deployment) && isReady(deployment)
    ? `The canaries of version ${JobVersion} are healthy and wait for promotion`
    : `Deploying version ${JobVersion}`;
}

/** An active deployment, which users can promote, pause or fail. */
export function Rollout({ deployment }: { readonly deployment: Deployment }) {
  const { ID, Namespace, Status, CreateTime, TaskGroups } = deployment;
  const groups = Object.entries(TaskGroups ?? {});
  const isPaused = Status === 'paused';
  const pause = async (): Promise<string> => {
    await client.put('/v1/deployment/pause/{id}', { id: ID }, { DeploymentID: ID, Pause: !isPaused });
    return isPaused ? 'Resumed the deployment.' : 'Paused the deployment.';
  };
  const fail = async (): Promise<string> => {
    await client.put('/v1/deployment/fail/{id}', { id: ID });
    return 'Marked the deployment as failed.';
  };
  const canaries = groups.map(([, group]) => group).filter(hasCanaries);
  const reverts = groups.some(([, { AutoRevert }]) => AutoRevert);
  const outcome = reverts
    ? 'The job will revert to its last stable version, if it has one.'
    : 'The job will not revert.';
  return (
    <Callout tone={isPaused ? 'warning' : 'info'} title={titleOf(deployment)}>
      <div class="rollout-head">
        <Facts
          isInline
          of={[
            ['Deployment', <code key="id">{ID.slice(0, 8)}</code>],
            ['Started', <Moment key="at" at={msOf(CreateTime)} />],
            ['Promotion', canaries.length === 0 ? undefined : needsPromotion(deployment) ? 'manual' : 'automatic'],
            ['Auto revert', reverts ? 'on' : 'off'],
          ]}
        />
        <div class="actions">
          <Action
            icon={isPaused ? Play : Pause}
            needs={`NsOpAnyOf ${Namespace} submit-job pause-deployment`}
            run={pause}
          >
            {isPaused ? 'Resume' : 'Pause'}
          </Action>
          <Action
            kind="destructive"
            needs={`NsOpAnyOf ${Namespace} submit-job fail-deployment`}
            run={fail}
            consequence={`The deployment will stop and be marked as failed. ${outcome}`}
          >
            Fail
          </Action>
        </div>
      </div>
      <ul class="rollout-groups">
        <Bounded items={groups} step={8} noun="task group">
          {([name, group]) => <GroupProgress key={name} deployment={deployment} name={name} group={group} />}
        </Bounded>
      </ul>
    </Callout>
  );
}
