import type { App } from '@steppe/api';
import { cronId } from '@steppe/api/internal';
import { CalendarClock } from 'lucide-preact';
import { Link } from 'wouter-preact';
import { jobLink } from '../../data/job-link.js';
import { useLive } from '../../data/use-live.js';
import { useQuery } from '../../data/use-query.js';
import { Card } from '../../parts/card.js';
import { DataTable, type Column } from '../../parts/data-table.js';
import { Label } from '../../parts/label.js';
import { Shown } from '../../parts/shown.js';
import { Launches } from '../job/launches.js';
import { Schedule } from '../job/schedule.js';
import { inAppTerms, type FindHealth } from './app-health.js';
import { appLink } from './app-link.js';

type CronTask = App['CronTasks'][number];

/** The cron tasks of an app, with the schedule and the runs of the one that `?task=` names. */
export function CronTasks({ app, find }: { readonly app: App; readonly find: FindHealth }) {
  const [{ task }] = useQuery();
  const { CronTasks: tasks, Namespace } = app;
  const chosen = tasks.find(({ Name }) => Name === task) ?? tasks[0];
  const columns: readonly Column<CronTask>[] = [
    {
      name: 'Task',
      show: ({ Name }) => <Link href={`${appLink(app)}?tab=cron&task=${encodeURIComponent(Name)}`}>{Name}</Link>,
    },
    {
      name: 'Health',
      isProse: true,
      show: ({ Name, Paused, Problem }) => {
        const { Status = 'unknown', Reason = '' } = find(Namespace, cronId(app.Name, Name)) ?? {};
        const label = Status === 'healthy' ? <Label status="scheduled" tone="neutral" /> : <Label status={Status} />;
        return (
          <>
            {Paused ? <Label status="paused" /> : label} {Problem || inAppTerms(Reason)}
          </>
        );
      },
    },
    { name: 'Release', show: ({ Release }) => (Release === null ? 'unknown' : `v${Release}`) },
    {
      name: 'Job',
      isMinor: true,
      show: ({ Name }) => (
        <Link href={jobLink({ ID: cronId(app.Name, Name), Namespace })}>{cronId(app.Name, Name)}</Link>
      ),
    },
  ];
  return (
    <div class="stack">
      <Card title="Cron tasks">
        <DataTable
          caption="Cron tasks"
          icon={CalendarClock}
          rows={tasks}
          keyOf={({ Name }) => Name}
          columns={columns}
          nothing="The app has no cron tasks."
        />
      </Card>
      {chosen === undefined ? null : <Runs key={chosen.Name} app={app} task={chosen.Name} />}
    </div>
  );
}

function Runs({ app, task }: { readonly app: App; readonly task: string }) {
  const of = { id: cronId(app.Name, task), namespace: app.Namespace };
  const live = useLive('/v1/job/{id}', of);
  const { value: health } = useLive('/v1/job/{id}/health', of);
  return (
    <Shown live={live}>
      {(job) => (
        <>
          {job.Periodic === null ? null : (
            <Schedule title={`Schedule of ${task}`} job={job} config={job.Periodic} next={health?.NextLaunch} />
          )}
          <Launches title={`Runs of ${task}`} view={{ of, job, health }} />
        </>
      )}
    </Shown>
  );
}
