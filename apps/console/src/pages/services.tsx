import { Waypoints } from 'lucide-preact';
import { Link } from 'wouter-preact';
import { jobLink } from '../data/job-link.js';
import { pageOf } from '../data/page-of.js';
import { useLive } from '../data/use-live.js';
import { useQuery } from '../data/use-query.js';
import { DataTable } from '../parts/data-table.js';
import { Label } from '../parts/label.js';
import { NothingVisible } from '../parts/nothing-visible.js';
import { Page } from '../parts/page.js';
import { Paging } from '../parts/paging.js';
import { Shown } from '../parts/shown.js';
import { Tags } from './services/tags.js';
import { linkOf, useServiceStates, type ServiceKey } from './services/use-service-states.js';

const PAGE_SIZE = 25;

type Row = ServiceKey & { readonly Tags: readonly string[] };

const HINT = (
  <p>
    A job registers one with a <code>service</code> block that has <code>provider = "nomad"</code>.
  </p>
);

function ServiceTable({ rows, isFiltered }: { readonly rows: readonly Row[]; readonly isFiltered: boolean }) {
  const states = useServiceStates(rows);
  const stateOf = (row: Row) => states.get(linkOf(row));
  return (
    <DataTable<Row>
      caption="Services"
      icon={Waypoints}
      nothing={isFiltered ? 'No service matches this name or tag.' : <NothingVisible what="services" />}
      hint={isFiltered ? undefined : HINT}
      rows={rows}
      keyOf={linkOf}
      columns={[
        {
          name: 'Service',
          by: ({ ServiceName }) => ServiceName,
          show: (row) => (
            <Link class="clipped-name" title={row.ServiceName} href={linkOf(row)}>
              {row.ServiceName}
            </Link>
          ),
        },
        {
          name: 'Health',
          by: (row) => stateOf(row)?.health.status ?? '',
          show: (row) => {
            const health = stateOf(row)?.health;
            if (health === undefined) return <span class="quiet">Checking…</span>;
            return (
              <>
                <Label status={health.status} tone={health.tone} />{' '}
                {health.tone === 'success' ? null : <span class="quiet">{health.reason}</span>}
              </>
            );
          },
        },
        {
          name: 'Instances',
          by: (row) => stateOf(row)?.instances ?? '',
          show: (row) => stateOf(row)?.instances,
        },
        {
          name: 'Job',
          show: (row) => {
            const [ID, ...others] = stateOf(row)?.jobs ?? [];
            if (ID === undefined) return null;
            return (
              <>
                <Link class="clipped-name" title={ID} href={jobLink({ ID, Namespace: row.Namespace })}>
                  {ID}
                </Link>{' '}
                {others.length === 0 ? null : <span class="quiet">and {others.length} more</span>}
              </>
            );
          },
        },
        { name: 'Namespace', by: ({ Namespace }) => Namespace, show: ({ Namespace }) => Namespace },
        { name: 'Tags', isProse: true, show: (row) => <Tags of={row.Tags} /> },
      ]}
    />
  );
}

/** The services that jobs have registered with the region. */
export function Services() {
  const services = useLive('/v1/services', { namespace: '*', healthy: false });
  const [{ text = '', from = '' }, change] = useQuery();
  const wanted = text.toLowerCase();
  return (
    <Page title="Services">
      <form class="filters" onSubmit={(event) => event.preventDefault()}>
        <label>
          Name or tag{' '}
          <input
            type="search"
            value={text}
            onInput={({ currentTarget }) => change({ text: currentTarget.value, from: '' }, { replace: true })}
          />
        </label>
      </form>
      <Shown live={services}>
        {(namespaces) => {
          const rows = namespaces
            .flatMap(({ Namespace, Services: all }) => all.map((each) => ({ ...each, Namespace })))
            .filter((row) => [row.ServiceName, ...row.Tags].some((each) => each.toLowerCase().includes(wanted)));
          const page = pageOf(rows, from, PAGE_SIZE);
          return (
            <>
              <ServiceTable rows={page.rows} isFiltered={text !== ''} />
              <Paging next={page.next} />
            </>
          );
        }}
      </Shown>
    </Page>
  );
}
