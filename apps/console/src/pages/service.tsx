import type { ServiceRegistration } from '@steppe/api';
import { Link } from 'wouter-preact';
import { usePathname } from 'wouter-preact/use-browser-location';
import { addressOf } from '../data/address.js';
import { healthOf, useChecks } from '../data/use-checks.js';
import { useLive } from '../data/use-live.js';
import { useQuery } from '../data/use-query.js';
import { DataTable } from '../parts/data-table.js';
import { Label } from '../parts/label.js';
import { Page } from '../parts/page.js';
import { Paging } from '../parts/paging.js';
import { jobLink } from '../data/job-link.js';
import { Shown } from '../parts/shown.js';
import { keyOf } from './job/job-key.js';

/** Their nodes are asked for the health of each instance. */
const PAGE_SIZE = 50;

/** The instances of a service, with their health. */
export function Service() {
  const { id: path, namespace } = keyOf(usePathname());
  const [{ from = '' }] = useQuery();
  const asked = { path, namespace, per_page: PAGE_SIZE, ...(from === '' ? {} : { next_token: from }) };
  const instances = useLive('/v1/service/{path}', asked);
  const checks = useChecks([...new Set((instances.value ?? []).map(({ AllocID }) => AllocID))]);
  return (
    <Page title={path}>
      <p>Service in the namespace {namespace}</p>
      <Shown live={instances}>
        {(rows) => (
          <>
            <DataTable<ServiceRegistration>
              caption="Instances"
              nothing="No instances are running."
              rows={rows}
              keyOf={({ ID }) => ID}
              columns={[
                {
                  name: 'Address',
                  by: ({ Address, Port }) => addressOf(Address, Port),
                  show: ({ Address, Port }) => <code>{addressOf(Address, Port)}</code>,
                },
                {
                  name: 'Health',
                  show: ({ AllocID, ServiceName }) => {
                    const own = (checks.get(AllocID) ?? []).filter(({ Service: name }) => name === ServiceName);
                    const health = healthOf(own);
                    return health === undefined ? <span class="quiet">no checks</span> : <Label status={health} />;
                  },
                },
                { name: 'Tags', show: ({ Tags }) => (Tags ?? []).join(', ') },
                {
                  name: 'Job',
                  by: ({ JobID }) => JobID,
                  show: ({ JobID, Namespace }) => <Link href={jobLink({ ID: JobID, Namespace })}>{JobID}</Link>,
                },
                {
                  name: 'Allocation',
                  show: ({ AllocID }) => <Link href={`/allocations/${AllocID}`}>{AllocID.slice(0, 8)}</Link>,
                },
                { name: 'Node', show: ({ NodeID }) => <Link href={`/clients/${NodeID}`}>{NodeID.slice(0, 8)}</Link> },
              ]}
            />
            <Paging next={instances.nextToken} />
          </>
        )}
      </Shown>
    </Page>
  );
}
