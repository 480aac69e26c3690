import { Plus } from 'lucide-preact';
import { useEffect, useState } from 'preact/hooks';
import { Link } from 'wouter-preact';
import type { Live } from '../data/live-query.js';
import { useLive } from '../data/use-live.js';
import { useOutage } from '../data/use-outage.js';
import { useQuery } from '../data/use-query.js';
import { Choice } from '../parts/choice.js';
import { IfAllowed } from '../parts/if-allowed.js';
import { Page } from '../parts/page.js';
import { Paging } from '../parts/paging.js';
import { Shown } from '../parts/shown.js';
import { UsageKey } from '../parts/usage/usage-bar.js';
import { useApps } from './app/use-apps.js';
import { healthIn, healthQuery, plainQuery, TYPES, type Asked } from './jobs/job-query.js';
import { JobTable, type JobRow } from './jobs/job-table.js';
import { withApps } from './jobs/with-apps.js';
import { HEALTHS, NEEDS_ATTENTION } from './overview/job-problems.js';

const STATUSES = ['running', 'pending', 'dead'];
const FILTERS = ['text', 'health', 'status', 'type', 'namespace'];

/** Servers of earlier releases have only the plain list. */
function useJobs(asked: Asked): { readonly jobs: Live<readonly JobRow[]>; readonly hasHealth: boolean } {
  const [hasHealth, setHasHealth] = useState(true);
  const withHealth = useLive(hasHealth ? '/v1/jobs/health' : undefined, healthQuery(asked));
  const plain = useLive(hasHealth ? undefined : '/v1/jobs', plainQuery(asked));
  const isMissing = withHealth.status === 404;
  useEffect(() => {
    if (isMissing) setHasHealth(false);
  }, [isMissing]);
  return { jobs: hasHealth && !isMissing ? withHealth : plain, hasHealth };
}

/** Jobs, page by page. Filters and page are in the address, so that a view can be shared. */
export function Jobs() {
  const [asked, change] = useQuery();
  const { text = '', status = '', type = '', namespace = '' } = asked;
  const { jobs, hasHealth } = useJobs(asked);
  const namespaces = useLive('/v1/namespaces');
  const apps = useApps(hasHealth ? namespace || '*' : undefined);
  // Servers of earlier releases record no apps, and some tokens may only list jobs.
  const knowsApps =
    apps.status === 404 || apps.status === 403 || (apps.value !== undefined && apps.problem === undefined);
  const isStale = useOutage() !== undefined || jobs.problem !== undefined || !knowsApps;
  const isAsked = ({ app, Status }: JobRow): boolean =>
    app === undefined || healthIn(asked) !== 'healthy' || Status === 'healthy';
  /** Changes a filter and returns to the first page. */
  const filterBy = (name: string) => (value: string) => change({ [name]: value, from: '' }, { replace: true });
  return (
    <Page
      title="Jobs"
      actions={
        <IfAllowed needs="NsOpAnyOf * submit-job register-job">
          <Link href="/jobs/run" class="button primary">
            <Plus />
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
        {hasHealth ? (
          <Choice
            name="Health"
            chosen={healthIn(asked)}
            options={[NEEDS_ATTENTION, ...HEALTHS]}
            choose={filterBy('health')}
          />
        ) : null}
        {hasHealth && status === '' ? null : (
          <Choice name="Status" chosen={status} options={STATUSES} choose={filterBy('status')} />
        )}
        <Choice name="Type" chosen={type} options={TYPES} choose={filterBy('type')} />
        <Choice
          name="Namespace"
          chosen={namespace === '*' ? '' : namespace}
          options={(namespaces.value ?? []).map(({ Name }) => Name)}
          choose={filterBy('namespace')}
        />
        <UsageKey />
      </form>
      {hasHealth ? null : (
        <p class="note">The servers are too old to report the health of jobs. A running job may still be failing.</p>
      )}
      <Shown live={jobs}>
        {(rows) => (
          <>
            <JobTable
              rows={withApps(rows, apps.value).filter(isAsked)}
              hasHealth={hasHealth}
              isStale={isStale}
              isFiltered={FILTERS.some((name) => asked[name] !== undefined)}
            />
            <Paging next={jobs.nextToken} />
          </>
        )}
      </Shown>
    </Page>
  );
}
