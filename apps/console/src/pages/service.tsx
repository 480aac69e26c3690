import type { ServiceRegistration } from '@steppe/api';
import { Waypoints } from 'lucide-preact';
import { Link } from 'wouter-preact';
import { usePathname } from 'wouter-preact/use-browser-location';
import { addressOf } from '../data/address.js';
import { jobLink } from '../data/job-link.js';
import { useEach } from '../data/use-each.js';
import { useLive } from '../data/use-live.js';
import { useNodeNames } from '../data/use-nodes-once.js';
import { useQuery } from '../data/use-query.js';
import { Callout } from '../parts/callout.js';
import { Card } from '../parts/card.js';
import { DataTable } from '../parts/data-table.js';
import { Label, toneOf } from '../parts/label.js';
import { Page } from '../parts/page.js';
import { Paging } from '../parts/paging.js';
import { Shown } from '../parts/shown.js';
import { keyOf, type JobKey } from './job/job-key.js';
import { readChecks, type Checked } from './services/read-checks.js';
import { serviceHealthOf } from './services/service-health.js';
import { Tags } from './services/tags.js';

/** Their nodes are asked for the health of each instance. */
const PAGE_SIZE = 50;

interface InstancesProps {
  readonly rows: readonly ServiceRegistration[];
  /** By allocation. */
  readonly checks: ReadonlyMap<string, Checked>;
}

function Instances({ rows, checks }: InstancesProps) {
  const nodes = useNodeNames(rows.map(({ NodeID }) => NodeID));
  const rank = ({ AllocID }: ServiceRegistration): number =>
    ['unknown', 'unhealthy'].indexOf(checks.get(AllocID)?.health ?? '');
  return (
    <DataTable<ServiceRegistration>
      caption="Instances"
      icon={Waypoints}
      nothing="No instances are registered"
      hint={<p>An allocation registers its instance when it starts, and removes it when it stops.</p>}
      rows={rows.toSorted((a, b) => rank(b) - rank(a))}
      keyOf={({ ID }) => ID}
      columns={[
        {
          name: 'Address',
          by: ({ Address, Port }) => addressOf(Address, Port),
          show: ({ Address, Port }) => <code>{addressOf(Address, Port)}</code>,
        },
        {
          name: 'Health',
          by: (row) => -rank(row),
          show: ({ AllocID }) => {
            const { health, cause } = checks.get(AllocID) ?? {};
            if (health === undefined) return <span class="quiet">Checking…</span>;
            return (
              <>
                <Label status={health} tone={health === 'no checks' ? 'neutral' : toneOf(health)} />{' '}
                <span class="quiet clipped-name" title={cause}>
                  {cause}
                </span>
              </>
            );
          },
        },
        {
          name: 'Allocation',
          show: ({ AllocID }) => (
            <Link href={`/allocations/${AllocID}`}>
              <code>{AllocID.slice(0, 8)}</code>
            </Link>
          ),
        },
        {
          name: 'Job',
          by: ({ JobID }) => JobID,
          show: ({ JobID, Namespace }) => (
            <Link class="clipped-name" title={JobID} href={jobLink({ ID: JobID, Namespace })}>
              {JobID}
            </Link>
          ),
        },
        {
          name: 'Node',
          by: ({ NodeID }) => nodes.get(NodeID) ?? NodeID,
          show: ({ NodeID }) => <Link href={`/clients/${NodeID}`}>{nodes.get(NodeID) ?? NodeID.slice(0, 8)}</Link>,
        },
        { name: 'Tags', isProse: true, show: (row) => <Tags of={row.Tags ?? []} /> },
      ]}
    />
  );
}

function ServiceAt({ id: name, namespace }: JobKey) {
  const [{ from = '' }] = useQuery();
  const asked = {
    path: name,
    namespace,
    healthy: false,
    per_page: PAGE_SIZE,
    ...(from === '' ? {} : { next_token: from }),
  };
  const instances = useLive('/v1/service/{path}', asked);
  const rows = instances.value ?? [];
  const checks = useEach([...new Set(rows.map(({ AllocID }) => AllocID))], (id, signal) =>
    readChecks(id, name, signal),
  );
  const results = rows.flatMap(({ AllocID }) => checks.get(AllocID) ?? []);
  const isPartial = from !== '' || instances.nextToken !== undefined;
  const health =
    results.length === 0
      ? undefined
      : serviceHealthOf(
          rows.map(({ AllocID }) => checks.get(AllocID)?.health ?? 'pending'),
          isPartial,
        );
  const failing = results.find((result) => result.health === 'unhealthy');
  return (
    <Page
      title={name}
      parents={[['Services', '/services']]}
      status={health && <Label status={health.status} tone={health.tone} />}
      facts={[
        ['Namespace', namespace],
        [isPartial ? 'Instances on this page' : 'Instances', instances.value?.length],
      ]}
    >
      <Shown live={instances}>
        {() => (
          <>
            {health?.tone === 'danger' || health?.tone === 'warning' ? (
              <Callout tone={health.tone} title={health.reason}>
                <p>
                  {failing === undefined
                    ? 'The results of their checks cannot be read from their nodes.'
                    : failing.cause}
                </p>
                {failing === undefined ? null : <p class="quiet">Instances with failing checks stay registered.</p>}
              </Callout>
            ) : null}
            <Card title="Instances">
              <Instances rows={rows} checks={checks} />
            </Card>
            <Paging next={instances.nextToken} />
          </>
        )}
      </Shown>
    </Page>
  );
}

/** The instances of a service, with their health. */
export function Service() {
  const path = usePathname();
  return <ServiceAt key={path} {...keyOf(path)} />;
}
