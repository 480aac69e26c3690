import type { App as AppRecord, JobHealth } from '@steppe/api';
import { Lock, Rocket } from 'lucide-preact';
import { Link } from 'wouter-preact';
import { usePathname } from 'wouter-preact/use-browser-location';
import { jobLink } from '../data/job-link.js';
import type { Live } from '../data/live-query.js';
import { useLive } from '../data/use-live.js';
import { useOutage } from '../data/use-outage.js';
import { Callout } from '../parts/callout.js';
import { Empty } from '../parts/empty.js';
import { Label, toneOf } from '../parts/label.js';
import { Loading } from '../parts/loading.js';
import { Page } from '../parts/page.js';
import { Shown } from '../parts/shown.js';
import { SignInLink } from '../parts/sign-in-link.js';
import { Tabs, useTab, type Tab } from '../parts/tabs.js';
import { appHealth, healthFinder } from './app/app-health.js';
import { CronTasks } from './app/cron-tasks.js';
import { Domains } from './app/domains.js';
import { AppLogs } from './app/logs.js';
import { Processes } from './app/processes.js';
import { Releases } from './app/releases.js';
import { useFailingApps } from './app/use-failing-apps.js';
import { useTraffic } from './app/use-traffic.js';
import { keyOf } from './job/job-key.js';
import { Reason } from './job/job-state.js';
import { NOT_LAUNCHED } from './overview/job-problems.js';

const PARENTS = [['Apps', '/apps']] as const;
const TABS: readonly Tab[] = [
  { name: 'processes', title: 'Processes' },
  { name: 'releases', title: 'Releases' },
  { name: 'cron', title: 'Cron tasks' },
  { name: 'logs', title: 'Logs' },
];

/** An app of `steppe deploy`, with all its jobs. */
export function App() {
  const { id: name, namespace } = keyOf(usePathname());
  const live = useLive('/v1/steppe/app/{name}', { name, namespace });
  const listed = useLive('/v1/jobs/health', { namespace, prefix: name, filter: NOT_LAUNCHED });
  if (live.value !== undefined && (listed.value ?? listed.problem) !== undefined)
    return <Loaded app={live.value} live={live} healths={listed} />;
  return (
    <Page title={name} parents={PARENTS}>
      {live.status === 403 ? (
        <Empty icon={Lock} title="Your token does not allow reading this app.">
          <p>
            It needs the capability <code>read-job</code> in this namespace. <SignInLink />
          </p>
        </Empty>
      ) : (
        <Shown live={live}>{() => <Loading />}</Shown>
      )}
    </Page>
  );
}

interface LoadedProps {
  readonly app: AppRecord;
  readonly live: Live<AppRecord>;
  readonly healths: Live<readonly JobHealth[]>;
}

function Loaded({ app, live, healths }: LoadedProps) {
  const { Name, Namespace, Serving, Stopped } = app;
  const tab = useTab(TABS);
  const isStale = useOutage() !== undefined || (live.problem ?? healths.problem) !== undefined;
  const find = healthFinder(healths.value);
  const ingress = useLive('/v1/steppe/ingress', { namespace: Namespace });
  const traffic = useTraffic(app, ingress.value);
  const failing = useFailingApps(Namespace, ingress.value);
  const { status, reason, causes } = appHealth(app, find, ingress.value, failing);
  const isDeployed = app.Releases.length > 0;
  const note =
    healths.status === 403 ? 'Your token needs the capability list-jobs to see the health of this app' : reason;
  return (
    <Page
      title={Name}
      parents={PARENTS}
      status={<Label status={status} tone={status === 'healthy' && isStale ? 'neutral' : toneOf(status)} />}
      facts={[
        ['Domains', <Domains key="domains" of={app.Domains} />],
        ['Serving', Serving === null || Stopped ? undefined : `v${Serving}`],
        ['Namespace', Namespace],
        [
          'Job',
          isDeployed ? (
            <Link key="job" href={jobLink({ ID: Name, Namespace })}>
              {Name}
            </Link>
          ) : undefined,
        ],
        ['Requests', traffic],
      ]}
    >
      <Shown live={live}>
        {() => (
          <>
            <div class="job-state">
              {causes.map((cause) => (
                <Reason key={cause.AllocID ?? cause.Reason} health={cause} />
              ))}
              {note === '' || note === causes[0]?.Reason ? null : <Callout tone={toneOf(status)} title={note} />}
            </div>
            <Tabs tabs={TABS} />
            {tab === 'processes' &&
              (isDeployed ? (
                <Processes app={app} />
              ) : (
                <Empty icon={Rocket} title="The app has not been deployed yet." />
              ))}
            {tab === 'releases' && <Releases app={app} />}
            {tab === 'cron' && <CronTasks app={app} find={find} />}
            {tab === 'logs' && <AppLogs app={app} />}
          </>
        )}
      </Shown>
    </Page>
  );
}
