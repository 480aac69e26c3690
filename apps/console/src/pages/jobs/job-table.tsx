import type { App, JobHealth } from '@steppe/api';
import { Boxes } from 'lucide-preact';
import { Link } from 'wouter-preact';
import { jobLink } from '../../data/job-link.js';
import { DataTable, type Column } from '../../parts/data-table.js';
import { Label, toneOf } from '../../parts/label.js';
import { Moment, msOf } from '../../parts/moment.js';
import { UsageBar } from '../../parts/usage/usage-bar.js';
import { useJobUsage } from '../../parts/usage/use-usage.js';
import { appLink } from '../app/app-link.js';
import { HEALTHS } from '../overview/job-problems.js';

export type JobRow = Omit<JobHealth, 'Status'> & { readonly Status: string; readonly app?: App };

type Judged = Pick<JobRow, 'Status' | 'Reason' | 'Periodic' | 'ParameterizedJob'>;

interface JobTableProps {
  readonly rows: readonly JobRow[];
  readonly isStale: boolean;
  readonly isFiltered: boolean;
}

const DEFAULT_PRIORITY = 50;
/** Their reasons only repeat the label and the number of allocations. */
const SETTLED: ReadonlySet<string> = new Set(['healthy', 'complete', 'stopped']);

const nameOf = ({ Name, ID }: JobRow): string => Name ?? ID;
const launches = ({ Periodic, ParameterizedJob }: Judged): boolean => Periodic === true || ParameterizedJob === true;

function typeOf({ Type, Periodic, ParameterizedJob }: JobRow): string {
  const traits = [...(Periodic === true ? ['periodic'] : []), ...(ParameterizedJob === true ? ['parameterized'] : [])];
  // Nearly all jobs that launch others are batch jobs, which goes without saying.
  return (Type === 'batch' && traits.length > 0 ? traits : [Type, ...traits]).join(', ');
}

export function Health({ of: job, mayBeGreen }: { readonly of: Judged; readonly mayBeGreen: boolean }) {
  const { Status, Reason } = job;
  const tone = toneOf(Status);
  const isPlain = Reason === '' || (SETTLED.has(Status) && !launches(job));
  return (
    <span title={Reason}>
      <Label status={Status} tone={tone === 'success' && !mayBeGreen ? 'neutral' : tone} />{' '}
      <span class={isPlain ? 'unseen' : 'job-reason'}>{Reason}</span>
    </span>
  );
}

function Running({ of: job }: { readonly of: JobRow }) {
  const { Running: running, Desired: desired, Status } = job;
  const isIdle = running === 0 && SETTLED.has(Status);
  return running === undefined || isIdle ? (
    <span class="quiet">{'\u2013'}</span>
  ) : (
    <>{`${running} / ${desired ?? 0}`}</>
  );
}

const PRIORITY: Column<JobRow> = {
  name: 'Priority',
  by: (job) => job.Priority ?? 0,
  show: (job) => job.Priority,
  isNumber: true,
  isMinor: true,
};

const APP: Column<JobRow> = {
  name: 'App',
  by: ({ app }) => app?.Name ?? '',
  show: ({ app }) =>
    app === undefined ? (
      <span class="quiet">{'\u2013'}</span>
    ) : (
      <Link href={appLink(app)} class="job-namespace" aria-label={`App ${app.Name}`}>
        {app.Name}
      </Link>
    ),
};

export function JobTable({ rows, isStale, isFiltered }: JobTableProps) {
  const usageOf = useJobUsage(rows);
  const usage = (resource: 'CPU' | 'Memory'): Column<JobRow> => ({
    name: resource,
    by: (job) => -(usageOf(job)?.[resource].Used ?? -1),
    show: (job) => <UsageBar of={usageOf(job)} resource={resource} />,
    isMinor: true,
  });
  const columns: readonly Column<JobRow>[] = [
    {
      name: 'Job',
      by: nameOf,
      show: (job) => (
        <Link href={jobLink(job)} class="job-name" title={nameOf(job)}>
          {nameOf(job)}
        </Link>
      ),
    },
    {
      name: 'Health',
      by: ({ Status }) => HEALTHS.indexOf(Status),
      show: (job) => <Health of={job} mayBeGreen={!isStale} />,
    },
    ...(rows.some(({ app }) => app !== undefined) ? [APP] : []),
    { name: 'Running', by: (job) => -(job.Running ?? 0), show: (job) => <Running of={job} />, isNumber: true },
    usage('CPU'),
    usage('Memory'),
    { name: 'Type', by: typeOf, show: typeOf, isMinor: true },
    {
      name: 'Namespace',
      by: (job) => job.Namespace,
      show: (job) => (
        <span class="job-namespace" title={job.Namespace}>
          {job.Namespace}
        </span>
      ),
    },
    ...(rows.some(({ Priority = DEFAULT_PRIORITY }) => Priority !== DEFAULT_PRIORITY) ? [PRIORITY] : []),
    {
      name: 'Submitted',
      by: (job) => -(job.SubmitTime ?? 0),
      show: (job) => <Moment at={msOf(job.SubmitTime ?? 0)} />,
      isMinor: true,
    },
  ];
  return (
    <DataTable<JobRow>
      caption="Jobs"
      rows={rows}
      keyOf={({ Namespace, ID }) => `${Namespace}/${ID}`}
      icon={Boxes}
      nothing={isFiltered ? 'No job matches these filters.' : 'There are no jobs yet.'}
      hint={
        isFiltered ? (
          <Link href="/jobs" class="button">
            Clear the filters
          </Link>
        ) : (
          <p>
            Write one in the editor, or start from the example that <code>steppe job init</code> creates.
          </p>
        )
      }
      columns={columns}
    />
  );
}
