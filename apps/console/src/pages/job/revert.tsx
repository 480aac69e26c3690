import type { Job } from '@steppe/api';
import { findVolumeFault, isAppService, marksOf, revertedValues, sourcesOf, unlessDenied } from '@steppe/api/internal';
import { Undo2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { Action, type Outcome } from '../../parts/action.js';
import { pathOf } from './job-key.js';

const envsOf = ({ TaskGroups }: Job) => (TaskGroups ?? []).flatMap(({ Tasks }) => Tasks ?? []).map(({ Env }) => Env);

/** Names the counts that a revert changes, because a version brings its own. */
const countChanges = (job: Job, target: Job): readonly string[] =>
  (target.TaskGroups ?? []).flatMap(({ Name, Count }) => {
    const now = job.TaskGroups?.find((group) => group.Name === Name)?.Count ?? Count;
    return now === Count ? [] : `The count of "${Name}" will change from ${now} to ${Count}.`;
  });

/** Reverts a job, or an app with its cron tasks, to an earlier version. */
export function Revert({ job, target }: { readonly job: Job; readonly target: Job }) {
  const of = { id: job.ID, namespace: job.Namespace };
  const { Version } = target;
  const isApp = isAppService(marksOf(job));
  const values = revertedValues(envsOf(job), envsOf(target)).join(', ');
  // The state holds the names that the user has confirmed, so the checkbox resets if other values would be reverted.
  const [chosen, choose] = useState('');
  const RevertValues = values !== '' && chosen === values;
  const choice = (
    <label>
      <input
        type="checkbox"
        checked={RevertValues}
        onChange={({ currentTarget }) => choose(currentTarget.checked ? values : '')}
      />{' '}
      Also undo the changes to the stored {values}. The revert is refused without this, because an old value may have
      been revoked.{isApp ? ` "steppe app revert -keep-values ${Version}" returns only to the code.` : ''}
    </label>
  );
  const revert = async (): Promise<Outcome> => {
    choose('');
    if (isApp) await requireVolumes(target);
    const request = { JobID: job.ID, JobVersion: Version, EnforcePriorVersion: job.Version, RevertValues };
    const { Warnings } = await client.put('/v1/job/{id}/revert', of, request);
    return { text: `Reverting to version ${Version}.`, warnings: Warnings };
  };
  const consequences = [
    isApp
      ? `The processes and cron tasks of the app will revert to version ${Version}. This runs no pre-deploy step, and undoes no migration.`
      : `The job will revert to version ${Version}, which creates a new version.`,
    ...countChanges(job, target),
    ...(job.Stop
      ? [isApp ? 'The app will start, unless "steppe app stop" has stopped it.' : 'The job will start.']
      : []),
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

/** Refuses a release whose data is lost, as `steppe app revert` does. A token that may not list volumes cannot tell. */
async function requireVolumes(target: Job): Promise<void> {
  const { ID: name, Namespace: namespace } = target;
  const sources = sourcesOf(target);
  const volumes =
    sources.length === 0 ? undefined : await unlessDenied(client.get('/v1/volumes', { type: 'host', namespace }));
  if (volumes === undefined) return;
  const record = await client.get('/v1/steppe/app/{name}', { name, namespace });
  const [fault] = sources.flatMap((source) => findVolumeFault({ record, versions: [target], volumes }, source) ?? []);
  if (fault !== undefined)
    throw new Error(
      `Nothing was reverted, because ${fault.cause}. "steppe app revert ${target.Version}" names the remedies.`,
    );
}
