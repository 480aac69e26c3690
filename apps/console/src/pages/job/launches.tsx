import type { JobListStub } from '@steppe/api';
import { CalendarClock } from 'lucide-preact';
import { Link } from 'wouter-preact';
import { client } from '../../data/client.js';
import { equals } from '../../data/filter.js';
import { jobLink } from '../../data/job-link.js';
import { useEachOnce } from '../../data/use-each-once.js';
import { useLive } from '../../data/use-live.js';
import { useQuery } from '../../data/use-query.js';
import { Card } from '../../parts/card.js';
import { DataTable, type Column } from '../../parts/data-table.js';
import { Label, toneOf } from '../../parts/label.js';
import { Moment, msOf } from '../../parts/moment.js';
import { Paging } from '../../parts/paging.js';
import { Shown } from '../../parts/shown.js';
import { formatDuration, runTimeOf } from './duration.js';
import { isParameterized } from './job-kind.js';
import { resultOf } from './launch-result.js';
import { isTroubled, newestFirst, type JobView } from './use-job.js';

const PER_PAGE = 20;

/** The allocations of larger jobs are too much to read for one number. */
const MAX_ALLOCATIONS = 100;

interface LaunchesProps {
  readonly view: Pick<JobView, 'of' | 'job' | 'health'>;
  readonly title?: string;
}

/** The jobs that a periodic or parameterized job has launched, with their results. */
export function Launches({
  view: { of, job, health },
  title = isParameterized(job) ? 'Dispatched jobs' : 'Launches',
}: LaunchesProps) {
  const [{ from = '' }] = useQuery();
  // The IDs of children sort by the time of their launch.
  const page = {
    namespace: of.namespace,
    prefix: `${of.id}/`,
    filter: equals('ParentID', of.id),
    reverse: true,
    per_page: PER_PAGE,
    next_token: from,
  };
  const children = useLive('/v1/jobs', page);
  const healths = useLive(health === undefined ? undefined : '/v1/jobs/health', page);
  const rows = newestFirst(children.value ?? []);
  const runTime = useRunTimes(rows);
  const healthOf = (child: JobListStub) => healths.value?.find(({ ID }) => ID === child.ID);
  const columns: readonly Column<JobListStub>[] = [
    {
      name: 'Job',
      by: ({ ID }) => ID,
      show: (child) => <Link href={jobLink(child)}>{child.ID}</Link>,
    },
    {
      name: 'Result',
      isProse: true,
      by: (child) => resultOf(child, healthOf(child)),
      show: (child) => {
        const own = healthOf(child);
        const result = resultOf(child, own);
        return (
          <>
            <Label status={result} tone={result === 'running' ? 'info' : toneOf(result)} />{' '}
            {isTroubled(own) ? own?.Reason : null}
          </>
        );
      },
    },
    {
      name: 'Launched',
      by: ({ SubmitTime }) => -SubmitTime,
      show: ({ SubmitTime }) => <Moment at={msOf(SubmitTime)} />,
    },
    {
      name: 'Duration',
      isNumber: true,
      by: (child) => runTime(child) ?? -1,
      show: (child) => {
        const ms = runTime(child);
        return ms === undefined ? '–' : formatDuration(ms);
      },
    },
  ];
  return (
    <>
      <Card title={title}>
        <Shown live={children}>
          {() => (
            <DataTable
              caption={title}
              icon={CalendarClock}
              nothing="No recent child jobs."
              hint={<p>Each launch is listed here with its result, until it is garbage collected.</p>}
              rows={rows}
              keyOf={({ ID }) => ID}
              columns={columns}
            />
          )}
        </Shown>
      </Card>
      <Paging next={children.nextToken} />
    </>
  );
}

const sizeOf = ({ JobSummary }: JobListStub): number =>
  Object.values(JobSummary.Summary).reduce((sum, { Complete, Failed, Lost }) => sum + Complete + Failed + Lost, 0);

/** A job that is started again has another run time. */
const runOf = ({ ID, ModifyIndex }: JobListStub): string => `${ModifyIndex} ${ID}`;

/** How long ended jobs have run, in milliseconds. Each is read once, one after another. */
function useRunTimes(jobs: readonly JobListStub[]): (job: JobListStub) => number | undefined {
  const ended = jobs.filter((job) => job.Status === 'dead' && sizeOf(job) <= MAX_ALLOCATIONS);
  return useEachOnce(ended, runOf, ({ ID: id, Namespace: namespace }, signal) =>
    client.get('/v1/job/{id}/allocations', { id, namespace }, { signal }).then(runTimeOf),
  );
}
