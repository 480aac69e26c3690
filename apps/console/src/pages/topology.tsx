import type { AllocationListStub, NodeListStub } from '@steppe/api';
import { Grid2x2 } from 'lucide-preact';
import { Link } from 'wouter-preact';
import { client } from '../data/client.js';
import { all, equals } from '../data/filter.js';
import { useLive } from '../data/use-live.js';
import { useQuery } from '../data/use-query.js';
import { Card } from '../parts/card.js';
import { DataTable, type Column } from '../parts/data-table.js';
import { Empty } from '../parts/empty.js';
import { Page } from '../parts/page.js';
import { Paging } from '../parts/paging.js';
import { Shown } from '../parts/shown.js';
import { Squares } from '../parts/squares.js';
import type { Resource } from '../parts/usage/amounts.js';
import { usePolled } from '../parts/usage/use-polled.js';
import { useNodeUsage } from '../parts/usage/use-usage.js';
import { CapacityCard } from './node/capacity-card.js';
import { Clipped } from './node/clipped.js';
import { NodeFilters, useNodeFilter } from './node/node-filters.js';
import { NodeLabel } from './node/node-label.js';
import { nodeStatus, urgencyOf } from './node/node-status.js';
import { ReservationBar } from './node/reservation-bar.js';

const PAGE_SIZE = 25;
/** The sums cover this many nodes. They are polled, because so many change all the time. */
const MAX_SUMMED = 500;
const SUM_PAUSE_MS = 15_000;
const MAX_ALLOCATIONS = 1_000;
const ALLOCATIONS_PAUSE_MS = 10_000;
/** Allocations that still hold resources. */
const PRESENT = 'ClientStatus != "complete" and ClientStatus != "failed" and ClientStatus != "lost"';

const placeOf = ({ NodePool, Datacenter }: NodeListStub): string => `${NodePool} / ${Datacenter}`;

/** The capacity of nodes, and how much of it is reserved. */
export function Topology() {
  const [{ from = '' }] = useQuery();
  const filter = useNodeFilter();
  const filtered = filter === '' ? {} : { filter };
  const page = { per_page: PAGE_SIZE, ...(from === '' ? {} : { next_token: from }) };
  const nodes = useLive('/v1/nodes', { resources: true, ...filtered, ...page });
  const isComplete = from === '' && nodes.nextToken === undefined;
  const more = usePolled(
    isComplete ? undefined : filter,
    async (signal) => ({
      filter,
      ...(await client.page('/v1/nodes', { ...filtered, per_page: MAX_SUMMED }, { signal })),
    }),
    SUM_PAUSE_MS,
  );
  const summed = isComplete
    ? nodes
    : more.error === undefined && more.value?.filter === filter
      ? more.value
      : undefined;
  return (
    <Page title="Topology">
      <NodeFilters datacenters={(summed?.value ?? []).map(({ Datacenter }) => Datacenter)} />
      <Shown live={nodes}>
        {(rows) =>
          rows.length === 0 && from === '' ? (
            <Empty
              icon={Grid2x2}
              title={filter === '' ? 'No node has registered yet.' : 'No node matches these filters.'}
            />
          ) : (
            <div class="stack">
              {summed?.value && <CapacityCard nodes={summed.value} isPartial={summed.nextToken !== undefined} />}
              <Reservations nodes={rows} isStale={nodes.problem !== undefined} />
            </div>
          )
        }
      </Shown>
      <Paging next={nodes.nextToken} />
    </Page>
  );
}

function Reservations({ nodes, isStale }: { readonly nodes: readonly NodeListStub[]; readonly isStale: boolean }) {
  const ids = nodes.map(({ ID }) => ID);
  const usageOf = useNodeUsage(ids);
  const filter = all(PRESENT, `(${ids.map((id) => equals('NodeID', id)).join(' or ')})`);
  // Polled, because the task states that reveal a crash loop make the list large.
  const { value, error } = usePolled(
    ids.length === 0 ? undefined : filter,
    async (signal) => {
      const query = { namespace: '*', resources: true, per_page: MAX_ALLOCATIONS, filter };
      return { filter, ...(await client.page('/v1/allocations', query, { signal })) };
    },
    ALLOCATIONS_PAUSE_MS,
  );
  const allocations = error === undefined && value?.filter === filter ? value : undefined;
  const on = ({ ID }: NodeListStub): readonly AllocationListStub[] | undefined =>
    allocations?.value.filter(({ NodeID }) => NodeID === ID);
  const reserved = (name: string, resource: Resource): Column<NodeListStub> => ({
    name,
    by: ({ ID }) => -(usageOf(ID)?.[resource].Reserved ?? 0),
    show: (node) => (
      <ReservationBar {...{ node, resource }} allocations={on(node)} reserved={usageOf(node.ID)?.[resource].Reserved} />
    ),
  });
  const squares = (node: NodeListStub) => {
    const present = on(node);
    return present === undefined ? <span class="quiet">&ndash;</span> : <Squares allocations={present} />;
  };
  return (
    <Card title="Reservations">
      {allocations?.nextToken === undefined ? null : (
        <p class="note">Only the first {MAX_ALLOCATIONS.toLocaleString('en')} allocations of these nodes are shown.</p>
      )}
      <DataTable<NodeListStub>
        caption="Reservations by node"
        nothing="No nodes on this page."
        rows={nodes.toSorted((a, b) =>
          `${placeOf(a)} ${a.Name}`.localeCompare(`${placeOf(b)} ${b.Name}`, 'en', { numeric: true }),
        )}
        keyOf={({ ID }) => ID}
        columns={[
          {
            name: 'Node',
            by: ({ Name }) => Name,
            show: ({ ID, Name }) => (
              <Link href={`/clients/${ID}`}>
                <Clipped>{Name}</Clipped>
              </Link>
            ),
          },
          { name: 'Status', by: urgencyOf, show: (node) => <NodeLabel of={nodeStatus(node)} isStale={isStale} /> },
          { name: 'Pool / datacenter', isMinor: true, by: placeOf, show: (node) => <Clipped>{placeOf(node)}</Clipped> },
          reserved('CPU', 'CPU'),
          reserved('Memory', 'Memory'),
          { name: 'Allocations', isProse: true, by: (node) => -(on(node)?.length ?? 0), show: squares },
        ]}
      />
    </Card>
  );
}
