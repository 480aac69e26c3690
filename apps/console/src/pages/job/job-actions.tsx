import { isAppService, marksOf, readPurgeWarning } from '@steppe/api/internal';
import { CircleStop, Pencil, Play, Trash2 } from 'lucide-preact';
import { Link, useLocation } from 'wouter-preact';
import { client } from '../../data/client.js';
import { fetchSubmission } from '../../data/job-source.js';
import { useAllowed } from '../../data/use-allowed.js';
import { useWatch } from '../../data/use-live.js';
import { Action, type Outcome } from '../../parts/action.js';
import { needsPromotion } from './deployment-progress.js';
import { Dispatch } from './dispatch.js';
import { pathOf } from './job-key.js';
import { isLauncher, isParameterized } from './job-kind.js';
import { Promote } from './rollout.js';
import type { JobView } from './use-job.js';

/** The buttons of a job. The last one is what its state calls for. */
export function JobActions({ view }: { readonly view: JobView }) {
  const { of, job } = view;
  const mayEdit = useAllowed(`NsOpAnyOf ${of.namespace} submit-job register-job`);
  const primary = primaryAction(view);
  return (
    <>
      {job.Stop || job.Status === 'dead' ? <Purge view={view} /> : null}
      {job.Stop ? null : <Stop view={view} />}
      {job.ParentID === '' ? (
        <Link
          class={mayEdit && primary === undefined ? 'button primary' : 'button'}
          href={`/jobs/run?${new URLSearchParams({ job: of.id, namespace: of.namespace }).toString()}`}
        >
          {mayEdit ? <Pencil /> : null}
          {mayEdit ? 'Edit' : 'Job file'}
        </Link>
      ) : null}
      {primary}
    </>
  );
}

function primaryAction(view: JobView) {
  const { of, job, rollout } = view;
  if (job.Stop) return <Start view={view} />;
  if (rollout !== undefined && needsPromotion(rollout)) return <Promote deployment={rollout} />;
  if (isParameterized(job)) return <Dispatch of={of} job={job} />;
  if (job.Periodic === null) return undefined;
  const force = async (): Promise<string> => {
    await client.put('/v1/job/{id}/periodic/force', of);
    return 'Launched a child job.';
  };
  return (
    <Action kind="primary" icon={Play} needs={`PUT ${pathOf(of, '/periodic/force')}`} run={force}>
      Force launch
    </Action>
  );
}

function Start({ view: { of, job } }: { readonly view: JobView }) {
  const start = async (): Promise<Outcome> => {
    const request = {
      Job: { ...job, Stop: false },
      Submission: (await fetchSubmission(of, job.Version)) ?? null,
      // Somebody else may start or change the job at the same time.
      EnforceIndex: true,
      JobModifyIndex: job.JobModifyIndex,
    };
    const { Warnings } = await client.put('/v1/jobs', { namespace: of.namespace }, request);
    return { text: 'Started the job.', warnings: Warnings };
  };
  return (
    <Action kind="primary" icon={Play} run={start} needs={`NsOpAnyOf ${of.namespace} submit-job register-job`}>
      Start
    </Action>
  );
}

function Stop({ view: { of, job } }: { readonly view: JobView }) {
  const stop = async (): Promise<string> => {
    await client.delete('/v1/job/{id}', of);
    return 'Stopping the job.';
  };
  const stopped = isLauncher(job)
    ? `"${job.Name}" will launch no more child jobs. Running ones will continue.`
    : `All allocations of "${job.Name}" will stop${isAppService(marksOf(job)) ? ', and the app will launch no cron tasks' : ''}.`;
  return (
    <Action
      kind="destructive"
      icon={CircleStop}
      needs={`DELETE ${pathOf(of)}`}
      run={stop}
      consequence={`${stopped} The job can be started again.`}
    >
      Stop
    </Action>
  );
}

function Purge({ view: { of, job } }: { readonly view: JobView }) {
  const [, go] = useLocation();
  const isApp = isAppService(marksOf(job));
  const leftovers = useWatch(
    'leftovers',
    isApp ? async () => ({ value: (await readPurgeWarning(client, of)) ?? '' }) : undefined,
  );
  const purge = async (): Promise<string> => {
    await client.delete('/v1/job/{id}', { ...of, purge: true });
    go('/jobs');
    return 'Purged the job.';
  };
  return (
    <Action
      kind="destructive"
      icon={Trash2}
      needs={`DELETE ${pathOf(of)}&purge=true`}
      isDisabled={isApp && leftovers.value === undefined}
      run={purge}
      consequence={`"${job.Name}" will be permanently deleted, with its versions, allocations and evaluations. ${leftovers.value ?? ''}`.trimEnd()}
    >
      Purge
    </Action>
  );
}
