import type { NodeListStub } from '@steppe/api';
import { Link } from 'wouter-preact';
import { all, contains, equals } from '../data/filter.js';
import { useLive } from '../data/use-live.js';
import { useQuery } from '../data/use-query.js';
import { Choice } from '../parts/choice.js';
import { DataTable } from '../parts/data-table.js';
import { Label } from '../parts/label.js';
import { Page } from '../parts/page.js';
import { Shown } from '../parts/shown.js';

const STATUSES = ['ready', 'down', 'disconnected', 'initializing', 'draining'];

/** The client nodes of the region. */
export function Nodes() {
  const [{ name = '', status = '', pool = '' }, change] = useQuery();
  const pools = useLive('/v1/node/pools');
  const filter = all(
    name === '' ? undefined : contains('Name', name),
    status === '' ? undefined : status === 'draining' ? 'Drain == true' : equals('Status', status),
    pool === '' ? undefined : equals('NodePool', pool),
  );
  const nodes = useLive('/v1/nodes', filter === '' ? {} : { filter });
  return (
    <Page title="Nodes">
      <form class="filters" onSubmit={(event) => event.preventDefault()}>
        <label>
          Name{' '}
          <input
            type="search"
            value={name}
            onInput={({ currentTarget }) => change({ name: currentTarget.value }, { replace: true })}
          />
        </label>
        <Choice
          name="Status"
          options={STATUSES}
          chosen={status}
          choose={(value) => change({ status: value }, { replace: true })}
        />
        <Choice
          name="Pool"
          options={(pools.value ?? []).map(({ Name }) => Name)}
          chosen={pool}
          choose={(value) => change({ pool: value }, { replace: true })}
        />
      </form>
      <Shown live={nodes}>
        {(rows) => (
          <DataTable<NodeListStub>
            caption="Nodes"
            nothing={filter === '' ? 'No node has registered yet.' : 'No node matches these filters.'}
            rows={rows}
            keyOf={({ ID }) => ID}
            columns={[
              {
                name: 'Node',
                by: ({ Name }) => Name,
                show: ({ ID, Name }) => <Link href={`/clients/${ID}`}>{Name}</Link>,
              },
              { name: 'Status', by: ({ Status }) => Status, show: ({ Status }) => <Label status={Status} /> },
              {
                name: 'Eligibility',
                by: ({ SchedulingEligibility }) => SchedulingEligibility,
                show: ({ Drain, SchedulingEligibility }) => (Drain ? 'draining' : SchedulingEligibility),
              },
              { name: 'Datacenter', by: ({ Datacenter }) => Datacenter, show: ({ Datacenter }) => Datacenter },
              { name: 'Pool', by: ({ NodePool }) => NodePool, show: ({ NodePool }) => NodePool },
              { name: 'Address', show: ({ Address }) => Address },
              { name: 'Version', by: ({ Version }) => Version, show: ({ Version }) => Version },
            ]}
          />
        )}
      </Shown>
    </Page>
  );
}
