import type { JobListStub, JobSummary } from '@steppe/api';
import { Link } from 'wouter-preact';
import { all, contains, equals } from '../data/filter.js';
import { useLive } from '../data/use-live.js';
import { useQuery } from '../data/use-query.js';
import { Choice } from '../parts/choice.js';
import { DataTable } from '../parts/data-table.js';
import { IfAllowed } from '../parts/if-allowed.js';
import { Label } from '../parts/label.js';
import { Moment, msOf } from '../parts/moment.js';
import { Page } from '../parts/page.js';
import { Paging } from '../parts/paging.js';
import { jobLink } from '../data/job-link.js';
import { Shown } from '../parts/shown.js';

const PAGE_SIZE = 100;
const STATUSES = ['running', 'pending', 'dead'];
const TYPES = ['service', 'batch', 'system', 'sysbatch'];
/** Jobs that launch others, by the selector of the API that only they have. */
const LAUNCHERS: Readonly<Record<string, string>> = { periodic: 'Periodic', parameterized: 'ParameterizedJob' };
const COUNTED = ['Running', 'Starting', 'Queued', 'Complete', 'Failed', 'Lost', 'Unknown'] as const;

/** The allocations of a job in words: `3 running, 1 failed`. */
function summaryOf({ Summary }: JobSummary): string {
  const groups = Object.values(Summary);
  return COUNTED.map((name) => [name.toLowerCase(), groups.reduce((sum, group) => sum + group[name], 0)] as const)
    .filter(([, count]) => count > 0)
    .map(([name, count]) => `${count} ${name}`)
    .join(', ');
}

/** What a job consists of: its allocations, or the jobs that it has launched. */
function contentOf({ JobSummary: summary, Periodic, ParameterizedJob }: JobListStub): string {
  if (!Periodic && !ParameterizedJob) return summaryOf(summary);
  const { Running = 0, Pending = 0, Dead = 0 } = summary.Children ?? {};
  const active = Running + Pending;
  return active + Dead === 0 ? '' : `${active} of ${active + Dead} launches active`;
}

const typeOf = ({ Type, Periodic, ParameterizedJob }: JobListStub): string =>
  `${Type}${Periodic ? ', periodic' : ''}${ParameterizedJob ? ', parameterized' : ''}`;

const filterOf = (type: string): string => {
  const selector = LAUNCHERS[type];
  return selector === undefined ? equals('Type', type) : `${selector} is not empty`;
};

/** Jobs that another job has launched are on its page. */
const LAUNCHED_BY_USERS = 'ParentID == ""';

/** Jobs, page by page. Filters and page are in the address, so that a view can be shared. */
export function Jobs() {
  const [asked, change] = useQuery();
  const { namespace = '*', from = '', text = '', status = '', type = '' } = asked;
  const namespaces = useLive('/v1/namespaces');
  const jobs = useLive('/v1/jobs', {
    namespace,
    filter: all(
      LAUNCHED_BY_USERS,
      text === '' ? undefined : contains('Name', text),
      status === '' ? undefined : equals('Status', status),
      type === '' ? undefined : filterOf(type),
    ),
    per_page: PAGE_SIZE,
    ...(from === '' ? {} : { next_token: from }),
  });
  /** Changes a filter and returns to the first page. */
  const filterBy = (name: string) => (value: string) => change({ [name]: value, from: '' }, { replace: true });
  const isFiltered = ['text', 'status', 'type', 'namespace'].some((name) => asked[name] !== undefined);
  return (
    <Page
      title="Jobs"
      actions={
        <IfAllowed needs="NsOpAnyOf * submit-job register-job">
          <Link href="/jobs/run" class="button">
            Run a job
          </Link>
        </IfAllowed>
      }
    >
      <form class="filters" onSubmit={(event) => event.preventDefault()}>
        <label>
          Name{' '}
          <input type="search" value={text} onInput={({ currentTarget }) => filterBy('text')(currentTarget.value)} />
        </label>
        <Choice name="Status" chosen={status} options={STATUSES} choose={filterBy('status')} />
        <Choice name="Type" chosen={type} options={[...TYPES, ...Object.keys(LAUNCHERS)]} choose={filterBy('type')} />
        <Choice
          name="Namespace"
          chosen={asked['namespace'] ?? ''}
          options={(namespaces.value ?? []).map(({ Name }) => Name)}
          choose={filterBy('namespace')}
        />
      </form>
      <Shown live={jobs}>
        {(rows) => (
          <>
            <DataTable<JobListStub>
              caption="Jobs"
              rows={rows}
              keyOf={({ Namespace, ID }) => `${Namespace}/${ID}`}
              nothing={isFiltered ? 'No job matches these filters.' : 'There are no jobs yet.'}
              columns={[
                { name: 'Job', by: ({ Name }) => Name, show: (job) => <Link href={jobLink(job)}>{job.Name}</Link> },
                { name: 'Status', by: (job) => job.Status, show: (job) => <Label status={job.Status} /> },
                { name: 'Allocations', show: (job) => contentOf(job) || <span class="quiet">none</span> },
                { name: 'Type', by: typeOf, show: typeOf },
                { name: 'Namespace', by: (job) => job.Namespace, show: (job) => job.Namespace },
                { name: 'Priority', by: (job) => job.Priority, show: (job) => job.Priority, isNumber: true },
                {
                  name: 'Submitted',
                  by: (job) => -job.SubmitTime,
                  show: (job) => <Moment at={msOf(job.SubmitTime)} />,
                },
              ]}
            />
            <Paging next={jobs.nextToken} />
          </>
        )}
      </Shown>
    </Page>
  );
}
