import type { Job } from '@steppe/api';
import { isAppService, marksOf, revertedValues } from '@steppe/api/internal';
import { Undo2 } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useId, useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { Action, type Outcome } from '../../parts/action.js';
import { pathOf } from './job-key.js';

const REVOKED = 'An old value may have been revoked';

const envsOf = ({ TaskGroups }: Job) => (TaskGroups ?? []).flatMap(({ Tasks }) => Tasks ?? []).map(({ Env }) => Env);

/** Names the counts that a revert changes, because a version brings its own. */
const countChanges = (job: Job, target: Job): readonly string[] =>
  (target.TaskGroups ?? []).flatMap(({ Name, Count }) => {
    const now = job.TaskGroups?.find((group) => group.Name === Name)?.Count ?? Count;
    return now === Count ? [] : `The count of "${Name}" will change from ${now} to ${Count}.`;
  });

interface RevertProps {
  readonly job: Job;
  readonly target: Job;
}

/** Reverts a job, or an app with its cron tasks, to an earlier version. */
export function Revert({ job, target }: RevertProps) {
  const values = revertedValues(envsOf(job), envsOf(target)).join(', ');
  const Kind = [job, target].every((each) => isAppService(marksOf(each))) ? AppRevert : JobRevert;
  // The key resets the user's choice if other values would be reverted.
  return <Kind key={values} job={job} target={target} values={values} />;
}

/** `values` names the stored values that differ between the two versions. */
type KindProps = RevertProps & { readonly values: string };

function AppRevert({ job, target, values }: KindProps) {
  const { ID: name, Namespace: namespace, JobModifyIndex } = job;
  const { Version } = target;
  const [KeepValues, setKeepValues] = useState(values !== '');
  const group = useId();
  const option = (keeps: boolean, text: string): ComponentChildren => (
    <label>
      <input type="radio" name={group} checked={KeepValues === keeps} onChange={() => setKeepValues(keeps)} /> {text}
    </label>
  );
  const revert = async (): Promise<Outcome> => {
    const request = { Version, KeepValues, JobModifyIndex };
    const { Remark, Warnings } = await client.put('/v1/steppe/app/{name}/revert', { name, namespace }, request);
    return { text: Remark, warnings: Warnings };
  };
  const undone = values === '' ? '' : `, and undo the changes to the stored ${values}. ${REVOKED}`;
  const start = job.Stop ? ' The app will start, unless "steppe app stop" has stopped it.' : '';
  return (
    <Action
      icon={Undo2}
      needs={`PUT /v1/steppe/app/${encodeURIComponent(name)}/revert?namespace=${encodeURIComponent(namespace)}`}
      consequence={`The processes and cron tasks of the app will revert to version ${Version}. This runs no pre-deploy step, and undoes no migration.${start}`}
      fields={
        <>
          {option(true, 'Return only to the code, and keep the present values and counts.')}
          {option(false, [`Return to all of version ${Version}${undone}.`, ...countChanges(job, target)].join(' '))}
        </>
      }
      run={revert}
    >
      Revert
    </Action>
  );
}

function JobRevert({ job, target, values }: KindProps) {
  const of = { id: job.ID, namespace: job.Namespace };
  const { Version } = target;
  const [RevertValues, setRevertValues] = useState(false);
  const choice = (
    <label>
      <input
        type="checkbox"
        checked={RevertValues}
        onChange={({ currentTarget }) => setRevertValues(currentTarget.checked)}
      />{' '}
      Also undo the changes to the stored {values}. {REVOKED}, so the revert is refused without this.
    </label>
  );
  const revert = async (): Promise<Outcome> => {
    setRevertValues(false);
    const request = { JobID: job.ID, JobVersion: Version, EnforcePriorVersion: job.Version, RevertValues };
    const { Warnings } = await client.put('/v1/job/{id}/revert', of, request);
    return { text: `Reverting to version ${Version}.`, warnings: Warnings };
  };
  const consequences = [
    `The job will revert to version ${Version}, which creates a new version.`,
    ...countChanges(job, target),
    ...(job.Stop ? ['The job will start.'] : []),
  ];
  return (
    <Action
      icon={Undo2}
      needs={`PUT ${pathOf(of, '/revert')}`}
      consequence={consequences.join(' ')}
      fields={values === '' ? undefined : choice}
      run={revert}
    >
      Revert
    </Action>
  );
}
