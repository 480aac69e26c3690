import { Rocket } from 'lucide-preact';
import { Link } from 'wouter-preact';
import { hasAcl } from '../data/use-allowed.js';
import { useOutage } from '../data/use-outage.js';
import { DataTable, type Column } from '../parts/data-table.js';
import { Moment, msOf } from '../parts/moment.js';
import { NothingVisible } from '../parts/nothing-visible.js';
import { Page } from '../parts/page.js';
import { Shown } from '../parts/shown.js';
import { appLink } from './app/app-link.js';
import { Domains } from './app/domains.js';
import { useApps, type AppRow } from './app/use-apps.js';
import { Health } from './jobs/job-table.js';
import { HEALTHS } from './overview/job-problems.js';

const releasedAt = ({ Releases }: AppRow): number => msOf(Releases[0]?.Time ?? 0);

/** The apps of all namespaces that the token may see. */
export function Apps() {
  const apps = useApps('*');
  const isStale = useOutage() !== undefined || apps.problem !== undefined;
  const columns: readonly Column<AppRow>[] = [
    {
      name: 'App',
      by: ({ Name }) => Name,
      show: (app) => (
        <Link href={appLink(app)} class="job-name" title={app.Name}>
          {app.Name}
        </Link>
      ),
    },
    {
      name: 'Health',
      by: ({ health }) => HEALTHS.indexOf(health.status),
      show: ({ health }) => <Health of={{ Status: health.status, Reason: health.reason }} mayBeGreen={!isStale} />,
    },
    {
      name: 'Running',
      show: ({ service }) => (service?.Running === undefined ? '–' : `${service.Running} / ${service.Desired ?? 0}`),
    },
    { name: 'Domains', show: (app) => <Domains of={app.Domains} /> },
    { name: 'Serving', show: ({ Serving, Stopped }) => (Serving === null || Stopped ? '–' : `v${Serving}`) },
    { name: 'Namespace', by: ({ Namespace }) => Namespace, show: ({ Namespace }) => Namespace },
    {
      name: 'Last release',
      isMinor: true,
      by: (app) => -releasedAt(app),
      show: (app) => <Moment at={releasedAt(app)} />,
    },
  ];
  return (
    <Page title="Apps">
      <Shown live={apps}>
        {(rows) => (
          <DataTable
            caption="Apps"
            rows={rows}
            keyOf={appLink}
            columns={columns}
            icon={Rocket}
            nothing={hasAcl ? <NothingVisible what="apps" /> : 'There are no apps yet.'}
            hint={
              <p>
                Run <code>steppe deploy</code> in the directory of a Node.js project.
              </p>
            }
          />
        )}
      </Shown>
    </Page>
  );
}
