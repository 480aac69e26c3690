import type { Job as JobObject, PeriodicConfig } from '@steppe/api';
import { Link } from 'wouter-preact';
import { client } from '../../data/client.js';
import { useLive } from '../../data/use-live.js';
import { Action } from '../../parts/action.js';
import { DataTable } from '../../parts/data-table.js';
import { Label } from '../../parts/label.js';
import { Moment, msOf } from '../../parts/moment.js';
import { jobLink } from '../../data/job-link.js';
import { Shown } from '../../parts/shown.js';
import { Dispatch } from './dispatch.js';
import type { JobKey } from './job-key.js';
import { pathOf } from './job-key.js';

/** When a periodic job starts. */
function Schedule({ of: { Enabled, Spec, Specs, TimeZone, ProhibitOverlap } }: { readonly of: PeriodicConfig }) {
  const times = Spec === '' ? (Specs ?? []) : [Spec];
  if (!Enabled) return <p>Periodic launches are disabled.</p>;
  return (
    <p>
      Schedule:{' '}
      {times.map((time, index) => (
        <span key={time}>
          {index === 0 ? '' : ' and '}
          <code>{time}</code>
        </span>
      ))}{' '}
      ({TimeZone}){ProhibitOverlap ? ', unless the previous launch is still running' : ''}.
    </p>
  );
}

/** The jobs that a periodic or parameterized job has launched, and how to launch another one. */
export function Launches({ job, of: key }: { readonly job: JobObject; readonly of: JobKey }) {
  const children = useLive('/v1/jobs', { namespace: key.namespace, prefix: `${key.id}/` });
  const force = async (): Promise<string> => {
    await client.put('/v1/job/{id}/periodic/force', key);
    return 'Launched.';
  };
  return (
    <section aria-labelledby="launches">
      <h2 id="launches">Launches</h2>
      {job.Stop ? <p>The job is stopped and launches no child jobs.</p> : null}
      {job.Periodic === null ? null : (
        <>
          <Schedule of={job.Periodic} />
          <Action needs={`PUT ${pathOf(key, '/periodic/force')}`} run={force} isDisabled={job.Stop}>
            Launch now
          </Action>
        </>
      )}
      {job.ParameterizedJob === null ? null : <Dispatch of={key} job={job} config={job.ParameterizedJob} />}
      <Shown live={children}>
        {(jobs) => (
          <DataTable
            caption="Launched jobs"
            nothing="No jobs have been launched yet."
            rows={jobs.toSorted((a, b) => b.SubmitTime - a.SubmitTime)}
            keyOf={({ ID }) => ID}
            columns={[
              { name: 'Job', by: ({ ID }) => ID, show: (child) => <Link href={jobLink(child)}>{child.ID}</Link> },
              { name: 'Status', by: ({ Status }) => Status, show: ({ Status }) => <Label status={Status} /> },
              {
                name: 'Launched',
                by: ({ SubmitTime }) => -SubmitTime,
                show: ({ SubmitTime }) => <Moment at={msOf(SubmitTime)} />,
              },
            ]}
          />
        )}
      </Shown>
    </section>
  );
}
