import type { Job as JobObject, JobHealth } from '@steppe/api';
import { isAppPart, isAppService, marksOf, splitJobId } from '@steppe/api/internal';
import type { ComponentChildren } from 'preact';
import { Link } from 'wouter-preact';
import { usePathname } from 'wouter-preact/use-browser-location';
import { jobLink } from '../data/job-link.js';
import type { Live } from '../data/live-query.js';
import { useLive } from '../data/use-live.js';
import type { Fact } from '../parts/facts.js';
import { JobLogs } from '../parts/job-logs.js';
import { Label, toneOf } from '../parts/label.js';
import { Loading } from '../parts/loading.js';
import { Moment, msOf } from '../parts/moment.js';
import { Page } from '../parts/page.js';
import { Shown } from '../parts/shown.js';
import { Tabs, useTab, type Tab } from '../parts/tabs.js';
import { appLink } from './app/app-link.js';
import { Allocations } from './job/allocations.js';
import { Definition } from './job/definition.js';
import { Deployments } from './job/deployments.js';
import { Evaluations } from './job/evaluations.js';
import { JobActions } from './job/job-actions.js';
import { keyOf, type JobKey } from './job/job-key.js';
import { hasDeployments, isLauncher, isParameterized } from './job/job-kind.js';
import { JobOverview } from './job/job-overview.js';
import { JobState } from './job/job-state.js';
import { useJob, type JobView } from './job/use-job.js';
import { Versions } from './job/versions.js';

interface JobTab extends Tab {
  readonly show: (view: JobView) => ComponentChildren;
  readonly isFor?: (job: JobObject) => boolean;
}

const runsItself = (job: JobObject): boolean => !isLauncher(job);

const TABS: readonly JobTab[] = [
  { name: 'overview', title: 'Overview', show: (view) => <JobOverview view={view} /> },
  { name: 'allocations', title: 'Allocations', isFor: runsItself, show: (view) => <Allocations view={view} /> },
  {
    name: 'logs',
    title: 'Logs',
    isFor: runsItself,
    show: ({ allocations }) => <Shown live={allocations}>{(rows) => <JobLogs allocations={rows} />}</Shown>,
  },
  { name: 'deployments', title: 'Deployments', isFor: hasDeployments, show: (view) => <Deployments view={view} /> },
  { name: 'versions', title: 'Versions', show: (view) => <Versions view={view} /> },
  { name: 'evaluations', title: 'Evaluations', isFor: runsItself, show: (view) => <Evaluations view={view} /> },
  { name: 'definition', title: 'Definition', show: (view) => <Definition view={view} /> },
];

/** A job with everything that belongs to it. The router would decode only a part of its id. */
export function Job() {
  const of = keyOf(usePathname());
  // Nothing that was read or typed for one job may show on the page of the next.
  return <JobPage key={`${of.id}@${of.namespace}`} of={of} />;
}

function JobPage({ of }: { readonly of: JobKey }) {
  const live = useLive('/v1/job/{id}', of);
  const health = useLive('/v1/job/{id}/health', of);
  // What else is read depends on the health.
  const isSettled = health.value !== undefined || health.problem !== undefined;
  if (live.value !== undefined && isSettled) return <Loaded of={of} job={live.value} live={live} health={health} />;
  return (
    <Page title={of.id} parents={[['Jobs', '/jobs']]}>
      <Shown live={live}>{() => <Loading />}</Shown>
    </Page>
  );
}

interface LoadedProps {
  readonly of: JobKey;
  readonly job: JobObject;
  readonly live: Live<JobObject>;
  readonly health: Live<JobHealth>;
}

function Loaded({ of, job, live, health }: LoadedProps) {
  const tabs = TABS.filter(({ isFor }) => isFor?.(job) ?? true);
  const tab = useTab(tabs);
  const view = useJob(of, job, health.value, tab);
  // Without a current health, nobody knows that all is well.
  const isCurrent = health.problem === undefined;
  const status = health.value?.Status ?? (job.Stop ? 'stopped' : job.Status);
  const tone = toneOf(status);
  const parent = jobLink({ ID: job.ParentID, Namespace: job.Namespace });
  return (
    <Page
      title={job.Name}
      parents={[['Jobs', '/jobs'], ...(job.ParentID === '' ? [] : [[job.ParentID, parent] as const])]}
      status={<Label status={status} tone={tone === 'success' && !isCurrent ? 'neutral' : tone} />}
      facts={factsOf(job)}
      actions={<JobActions view={view} />}
    >
      <Shown live={live}>
        {() => (
          <>
            <JobState view={view} />
            <Tabs tabs={tabs} />
            {tabs.find(({ name }) => name === tab)?.show(view)}
          </>
        )}
      </Shown>
    </Page>
  );
}

function factsOf(job: JobObject): readonly Fact[] {
  const { ID, Name, Type, Periodic, Namespace, NodePool, Version, Priority, SubmitTime, ParentID } = job;
  const kinds = [Type, ...(Periodic === null ? [] : ['periodic']), ...(isParameterized(job) ? ['parameterized'] : [])];
  const marks = marksOf(job);
  const app = isAppService(marks) || isAppPart(marks) ? splitJobId(ID).app : undefined;
  return [
    [
      'App',
      app && (
        <Link key="app" href={appLink({ Name: app, Namespace })}>
          {app}
        </Link>
      ),
    ],
    ['ID', ID === Name ? undefined : ID],
    ['Type', kinds.join(', ')],
    ['Namespace', Namespace],
    ['Node pool', NodePool === 'default' ? undefined : NodePool],
    ['Version', Version],
    ['Priority', Priority],
    [ParentID === '' ? 'Submitted' : 'Launched', <Moment key="at" at={msOf(SubmitTime)} />],
  ];
}
