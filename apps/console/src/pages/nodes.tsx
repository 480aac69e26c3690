import type { NodeListStub } from '@steppe/api';
import { Cpu } from 'lucide-preact';
import { Link } from 'wouter-preact';
import { agentLink } from '../data/agent-link.js';
import { useLive } from '../data/use-live.js';
import { useQuery } from '../data/use-query.js';
import { versionOrder } from '../parts/cell-order.js';
import { DataTable, type Column } from '../parts/data-table.js';
import { Page } from '../parts/page.js';
import { Paging } from '../parts/paging.js';
import { Shown } from '../parts/shown.js';
import type { Resource } from '../parts/usage/amounts.js';
import { UsageBar } from '../parts/usage/usage-bar.js';
import { useNodeUsage } from '../parts/usage/use-usage.js';
import { Version } from '../parts/version.js';
import { Clipped } from './node/clipped.js';
import { NodeFilters, useNodeFilter } from './node/node-filters.js';
import { NodeLabel } from './node/node-label.js';
import { nodeStatus, urgencyOf } from './node/node-status.js';

const PAGE_SIZE = 100;

const urgentFirst = (a: NodeListStub, b: NodeListStub): number =>
  urgencyOf(a) - urgencyOf(b) || a.Name.localeCompare(b.Name, 'en', { numeric: true });

const textColumn = (name: string, by: (node: NodeListStub) => string): Column<NodeListStub> => ({
  name,
  by,
  show: (node) => <Clipped>{by(node)}</Clipped>,
  isMinor: true,
});

/** The client nodes of the region. */
export function Nodes() {
  const [{ from = '' }] = useQuery();
  const filter = useNodeFilter();
  const nodes = useLive('/v1/nodes', {
    per_page: PAGE_SIZE,
    ...(filter === '' ? {} : { filter }),
    ...(from === '' ? {} : { next_token: from }),
  });
  const usageOf = useNodeUsage((nodes.value ?? []).map(({ ID }) => ID));
  const usageColumn = (resource: Resource): Column<NodeListStub> => ({
    name: `${resource} used`,
    by: ({ ID }) => -(usageOf(ID)?.[resource].Used ?? -1),
    show: ({ ID }) => <UsageBar of={usageOf(ID)} resource={resource} />,
  });
  const columns: readonly Column<NodeListStub>[] = [
    {
      name: 'Node',
      by: ({ Name }) => Name,
      show: ({ ID, Name }) => (
        <Link href={`/clients/${ID}`}>
          <Clipped>{Name}</Clipped>
        </Link>
      ),
    },
    {
      name: 'Status',
      by: urgencyOf,
      show: (node) => {
        const status = nodeStatus(node);
        return (
          <>
            <NodeLabel of={status} isStale={nodes.problem !== undefined} />{' '}
            <span class="quiet">
              <Clipped>{status.reason}</Clipped>
            </span>
          </>
        );
      },
    },
    usageColumn('CPU'),
    usageColumn('Memory'),
    textColumn('Datacenter', ({ Datacenter }) => Datacenter),
    textColumn('Pool', ({ NodePool }) => NodePool),
    textColumn('Address', ({ Address }) => Address),
    {
      ...textColumn('Version', (node) => node.Version),
      by: (node) => versionOrder(node.Version),
      show: (node) => <Version build={node.Version} installed={node.InstalledVersion} />,
    },
    { name: 'Agent', isMinor: true, show: ({ ID }) => <Link href={agentLink('node', ID)}>Open</Link> },
  ];
  const isFiltered = filter !== '' || from !== '';
  return (
    <Page title="Nodes">
      <NodeFilters datacenters={(nodes.value ?? []).map(({ Datacenter }) => Datacenter)} />
      <Shown live={nodes}>
        {(rows) => (
          <>
            {from === '' && nodes.nextToken === undefined ? null : (
              <p class="quiet">
                Nodes are listed {PAGE_SIZE} at a time, and sorted within each page. The filters search all of them.
              </p>
            )}
            <DataTable<NodeListStub>
              caption="Nodes"
              icon={Cpu}
              nothing={isFiltered ? 'No node matches these filters.' : 'No node has registered yet.'}
              hint={isFiltered ? undefined : <p>Start a client agent with the address of a server.</p>}
              rows={rows.toSorted(urgentFirst)}
              keyOf={({ ID }) => ID}
              columns={columns}
            />
            <Paging next={nodes.nextToken} />
          </>
        )}
      </Shown>
    </Page>
  );
}
