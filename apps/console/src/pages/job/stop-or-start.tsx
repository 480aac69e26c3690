import type { Job as JobObject } from '@steppe/api';
import { useLocation } from 'wouter-preact';
import { client } from '../../data/client.js';
import { submissionOf } from '../../data/job-source.js';
import { Action } from '../../parts/action.js';
import type { JobKey } from './job-key.js';
import { pathOf } from './job-key.js';

/** Whether a job has no allocations of its own, but launches others. */
export const isLauncher = ({ Periodic, ParameterizedJob, Dispatched }: JobObject): boolean =>
  (Periodic !== null || ParameterizedJob !== null) && !Dispatched;

/** The buttons that stop a job or start it again, and that purge a dead one. */
export function StopOrStart({ job, of: key }: { readonly job: JobObject; readonly of: JobKey }) {
  const [, go] = useLocation();
  const purge = (
    <Action
      key="purge"
      needs={`DELETE ${pathOf(key)}&purge=true`}
      run={async () => {
        await client.delete('/v1/job/{id}', { ...key, purge: true });
        go('/jobs');
        return undefined;
      }}
      consequence={`"${job.Name}" will be permanently deleted, with its versions, allocations and evaluations.`}
    >
      Purge
    </Action>
  );
  if (job.Stop) {
    const start = async (): Promise<string> => {
      const request = {
        Job: { ...job, Stop: false },
        Submission: (await submissionOf(key, job.Version)) ?? null,
        // Somebody else may start or change the job at the same time.
        EnforceIndex: true,
        JobModifyIndex: job.JobModifyIndex,
      };
      await client.put('/v1/jobs', { namespace: key.namespace }, request);
      return 'Started.';
    };
    return (
      <>
        <Action key="start" run={start} needs={`NsOpAnyOf ${key.namespace} submit-job register-job`}>
          Start
        </Action>
        {purge}
      </>
    );
  }
  const stop = async (): Promise<string> => {
    await client.delete('/v1/job/{id}', key);
    return 'Stopping.';
  };
  const stopped = isLauncher(job)
    ? `"${job.Name}" will launch no more child jobs. Running ones will continue.`
    : `All allocations of "${job.Name}" will stop.`;
  return (
    <>
      <Action
        key="stop"
        needs={`DELETE ${pathOf(key)}`}
        run={stop}
        consequence={`${stopped} The job can be started again.`}
      >
        Stop
      </Action>
      {job.Status === 'dead' ? purge : null}
    </>
  );
}
