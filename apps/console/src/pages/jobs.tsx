import { Plus } from 'lucide-preact';
import { Link } from 'wouter-preact';
import { useLive } from '../data/use-live.js';
import { useLinksInNamespace } from '../data/use-namespace.js';
import { useOutage } from '../data/use-outage.js';
import { useQuery } from '../data/use-query.js';
import { Choice } from '../parts/choice.js';
import { IfAllowed } from '../parts/if-allowed.js';
import { Page } from '../parts/page.js';
import { Paging } from '../parts/paging.js';
import { Shown } from '../parts/shown.js';
import { UsageKey } from '../parts/usage/usage-bar.js';
import { useApps } from './app/use-apps.js';
import { healthIn, healthQuery, TYPES } from './jobs/job-query.js';
import { JobTable, type JobRow } from './jobs/job-table.js';
import { withApps } from './jobs/with-apps.js';
import { HEALTHS, NEEDS_ATTENTION } from './overview/job-problems.js';

const STATUSES = ['running', 'pending', 'dead'];
const FILTERS = ['text', 'health', 'status', 'type', 'namespace'];

/** Jobs, page by page. Filters and page are in the address, so that a view can be shared. */
export function Jobs() {
  const [asked, change] = useQuery();
  const { text = '', status = '', type = '', namespace = '' } = asked;
  const jobs = useLive('/v1/jobs/health', healthQuery(asked));
  const namespaces = useLive('/v1/namespaces');
  const inNamespace = useLinksInNamespace();
  const apps = useApps(namespace || '*');
  // A 403 counts as an answer, because some tokens may list jobs but not apps.
  const knowsApps = apps.status === 403 || (apps.value !== undefined && apps.problem === undefined);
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
          <Link href={inNamespace('/jobs/run')} class="button primary">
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
        <Choice
          name="Health"
          chosen={healthIn(asked)}
          options={[NEEDS_ATTENTION, ...HEALTHS]}
          choose={filterBy('health')}
        />
        {status === '' ? null : <Choice name="Status" chosen={status} options={STATUSES} choose={filterBy('status')} />}
        <Choice name="Type" chosen={type} options={TYPES} choose={filterBy('type')} />
        <Choice
          name="Namespace"
          chosen={namespace === '*' ? '' : namespace}
          options={(namespaces.value ?? []).map(({ Name }) => Name)}
          choose={filterBy('namespace')}
        />
        <UsageKey />
      </form>
      <Shown live={jobs}>
        {(rows) => (
          <>
            <JobTable
              rows={withApps(rows, apps.value).filter(isAsked)}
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
