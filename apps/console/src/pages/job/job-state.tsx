import type { Deployment, Evaluation, JobHealth } from '@steppe/api';
import { Link } from 'wouter-preact';
import { jobLink } from '../../data/job-link.js';
import { useLive } from '../../data/use-live.js';
import { Callout } from '../../parts/callout.js';
import { Facts, type Fact } from '../../parts/facts.js';
import { toneOf } from '../../parts/label.js';
import { LogTail } from '../../parts/log-tail.js';
import { Moment, msOf } from '../../parts/moment.js';
import { PlacementProblems } from '../../parts/placement-problem.js';
import { currentFailures } from './current-failures.js';
import { revertedTo } from './deployment-progress.js';
import { causeOfVersion } from './failure-cause.js';
import { isLauncher } from './job-kind.js';
import { Rollout } from './rollout.js';
import { tabLink } from './tab-link.js';
import { isTroubled, newestFirst, type JobView } from './use-job.js';

/** What needs attention in a job, with its cause, and its active deployment. Nothing for a healthy job. */
export function JobState({ view }: { readonly view: JobView }) {
  const { health, rollout, failed } = view;
  const unplaced = useUnplaced(view);
  return (
    <div class="job-state">
      {health !== undefined && needsReason(view, health, unplaced !== undefined) ? <Reason health={health} /> : null}
      {failed === undefined ? null : <FailedRelease view={view} deployment={failed} />}
      {unplaced === undefined ? null : <Unplaced health={health} failed={unplaced} />}
      {rollout === undefined ? null : <Rollout deployment={rollout} />}
    </div>
  );
}

/** The groups that cannot be placed. */
function useUnplaced({ of, job, health, isLarge }: JobView): Evaluation['FailedTGAllocs'] {
  // The reason of a parent tells the problem of its child.
  const id = isLauncher(job) ? undefined : health?.EvalID;
  const named = useLive(id === undefined ? undefined : '/v1/evaluation/{id}', { id: id ?? '' });
  // The health names only the worst problem.
  const mayHaveMore = id === undefined && (health === undefined || isTroubled(health));
  const isSearched = mayHaveMore && !isLarge && !isLauncher(job) && !job.Stop;
  const all = useLive(isSearched ? '/v1/job/{id}/evaluations' : undefined, of);
  const failed = named.value?.FailedTGAllocs ?? currentFailures(newestFirst(all.value ?? []));
  return Object.keys(failed ?? {}).length === 0 ? undefined : failed;
}

/** Whether the health names an allocation of a failed deployment, which may have been reverted since. */
const isAbout = ({ ID, JobVersion }: Deployment, health: JobHealth, version: number): boolean =>
  health.AllocID !== undefined && (JobVersion === version || health.DeploymentID === ID);

/** Whether the reason of the health tells what no other part does. */
function needsReason({ job, failed, rollout, deployments }: JobView, health: JobHealth, isUnplaced: boolean): boolean {
  const { Status, AllocID, ChildID, DeploymentID, EvalID, Group } = health;
  if (Status === 'stopped') return !job.Stop;
  if (Status === 'deploying') return DeploymentID === undefined && rollout === undefined;
  if (!isTroubled(health)) return false;
  if (ChildID !== undefined) return true;
  if (AllocID !== undefined) return failed === undefined || !isAbout(failed, health, job.Version);
  if (EvalID !== undefined) return !isUnplaced;
  const isAboutRelease = DeploymentID !== undefined && Group === undefined;
  return !isAboutRelease || deployments.problem !== undefined;
}

const idLink = (kind: string, id: string | undefined) =>
  id === undefined ? undefined : (
    <Link href={`/${kind}/${id}`}>
      <code>{id.slice(0, 8)}</code>
    </Link>
  );

export function Reason({ health }: { readonly health: JobHealth }) {
  const { Status, Reason: reason, Namespace, Since, AllocID, Task, EvalID, ChildID } = health;
  const child = ChildID && <Link href={jobLink({ ID: ChildID, Namespace })}>{ChildID}</Link>;
  const facts: readonly Fact[] = [
    ['Reported', Since && <Moment key="at" at={Date.parse(Since)} />],
    ['Child job', child],
    ['Allocation', idLink('allocations', AllocID)],
    ['Evaluation', idLink('evaluations', EvalID)],
  ];
  return (
    <Callout tone={toneOf(Status)} title={reason}>
      {facts.some(([, value]) => value !== undefined) ? <Facts isInline of={facts} /> : null}
      {AllocID === undefined || Task === undefined ? null : (
        <LogTail key={AllocID} allocationId={AllocID} namespace={Namespace} task={Task} />
      )}
    </Callout>
  );
}

interface UnplacedProps {
  readonly health: JobHealth | undefined;
  readonly failed: Evaluation['FailedTGAllocs'];
}

function Unplaced({ health, failed }: UnplacedProps) {
  const { EvalID, Since = '' } = health ?? {};
  return (
    <Callout tone="warning" title="Placement failures">
      <PlacementProblems failed={failed} />
      {EvalID === undefined ? null : (
        <Facts
          isInline
          of={[
            ['Blocked', <Moment key="at" at={Date.parse(Since) || 0} />],
            ['Evaluation', idLink('evaluations', EvalID)],
          ]}
        />
      )}
    </Callout>
  );
}

function FailedRelease({ view, deployment }: { readonly view: JobView; readonly deployment: Deployment }) {
  const { of, job, health, allocations } = view;
  const { JobVersion, StatusDescription, ModifyTime } = deployment;
  const target = revertedTo(deployment);
  const outcome = target === undefined ? 'failed to deploy' : `failed and was reverted to version ${target}`;
  const found = causeOfVersion(allocations.value ?? [], JobVersion);
  // The health knows more, such as that a task keeps restarting.
  const known = health !== undefined && isAbout(deployment, health, job.Version) ? health : undefined;
  const [id, task] = known === undefined ? [found?.allocation.ID, found?.task] : [known.AllocID, known.Task];
  const subject = task === undefined ? 'Group' : `Task "${task}" of group`;
  const reason = known?.Reason ?? (found && `${subject} "${found.allocation.TaskGroup}": ${found.reason}`);
  return (
    <Callout tone="danger" title={`Version ${JobVersion} ${outcome}`}>
      <p>
        {StatusDescription.replace(/ - rolling back to .*/, '')}.{' '}
        {reason?.replace(/^Version \d+ (failed to deploy|was reverted)\. /, '')}
      </p>
      <Facts
        isInline
        of={[
          ['Failed', <Moment key="at" at={msOf(ModifyTime)} />],
          ['Allocation', idLink('allocations', id)],
          [
            'Changes',
            <Link key="to" href={tabLink(of, 'versions')}>
              version {JobVersion}
            </Link>,
          ],
        ]}
      />
      {id === undefined || task === undefined ? null : (
        <LogTail key={id} allocationId={id} namespace={of.namespace} task={task} />
      )}
    </Callout>
  );
}
