import type { Allocation, Node as NodeObject } from '@steppe/api';
import { Link, useParams } from 'wouter-preact';
import { agentLink } from '../data/agent-link.js';
import { shortened } from '../data/message-text.js';
import type { Live } from '../data/live-query.js';
import { newestPage } from '../data/newest-page.js';
import { useLive } from '../data/use-live.js';
import { useQuery } from '../data/use-query.js';
import type { Fact } from '../parts/facts.js';
import { Page } from '../parts/page.js';
import { Paging } from '../parts/paging.js';
import { Shown } from '../parts/shown.js';
import { Tabs, useTab } from '../parts/tabs.js';
import { UsageCharts } from '../parts/usage/usage-charts.js';
import { Version } from '../parts/version.js';
import { countsOf, totalOf } from './node/allocation-counts.js';
import { AllocationsTab } from './node/allocations-tab.js';
import { Clipped } from './node/clipped.js';
import { CsiTab } from './node/csi-tab.js';
import { DriversTab, EventsTab, PairsTab } from './node/detail-tabs.js';
import { NodeLabel } from './node/node-label.js';
import { NodeState } from './node/node-state.js';
import { nodeStatus } from './node/node-status.js';
import { SchedulingControls } from './node/scheduling-controls.js';

const MAX_TITLE = 100;

/** A client node with its state, its usage and its work. */
export function Node() {
  const { id } = useParams<{ id: string }>();
  const live = useLive('/v1/node/{id}', { id });
  const node = live.value;
  const [query] = useQuery();
  // The volumes have pages of their own.
  const { from = '' } = query['tab'] === 'csi' ? {} : query;
  const allocations = useLive('/v1/node/{id}/allocations', { id, brief: true, ...newestPage(from) });
  const isPartial = from !== '' || allocations.nextToken !== undefined;
  const counted = useLive(isPartial ? '/v1/steppe/node/{id}/allocation-counts' : undefined, { id });
  const counts = isPartial ? counted.value : allocations.value && countsOf(allocations.value, node?.DrainStrategy);
  return (
    <Page
      title={shortened(node?.Name ?? 'Node', MAX_TITLE)}
      parents={[['Nodes', '/clients']]}
      status={node && <NodeLabel of={nodeStatus(node)} isStale={live.problem !== undefined} />}
      facts={node && factsOf(node)}
      actions={node && <SchedulingControls node={node} />}
    >
      <Shown live={live}>
        {(shown) => (
          <>
            <NodeState node={shown} allocations={counts} />
            <UsageCharts of={{ kind: 'node', id: shown.ID }} />
            <Details node={shown} allocations={allocations} count={counts && totalOf(counts)} />
          </>
        )}
      </Shown>
    </Page>
  );
}

function factsOf({ ID, HTTPAddr, Datacenter, NodePool, NodeClass, Attributes }: NodeObject): readonly Fact[] {
  const text = (value = '') => (value === '' ? undefined : <Clipped>{value}</Clipped>);
  const filterLink = (key: string, value: string) => (
    <Link href={`/clients?${new URLSearchParams({ [key]: value }).toString()}`}>{text(value)}</Link>
  );
  const build = Attributes['nomad.version'];
  return [
    ['ID', <code title={ID}>{ID.slice(0, 8)}</code>],
    ['Address', text(HTTPAddr)],
    ['Datacenter', filterLink('datacenter', Datacenter)],
    ['Pool', filterLink('pool', NodePool)],
    ['Class', text(NodeClass)],
    [
      'Version',
      build === undefined ? undefined : (
        <Version build={build} installed={Attributes['unique.steppe.installed_version']} />
      ),
    ],
    ['Agent', <Link href={agentLink('node', ID)}>Log and profiles</Link>],
  ];
}

interface DetailsProps {
  readonly node: NodeObject;
  readonly allocations: Live<readonly Allocation[]>;
  /** The number of allocations on all pages. */
  readonly count: number | undefined;
}

function Details({ node, allocations, count }: DetailsProps) {
  const hasCsi = Object.keys({ ...node.CSIControllerPlugins, ...node.CSINodePlugins }).length > 0;
  const tabs = [
    { name: 'allocations', title: 'Allocations', count },
    { name: 'events', title: 'Events', count: node.Events.length },
    { name: 'drivers', title: 'Drivers' },
    ...(hasCsi ? [{ name: 'csi', title: 'CSI' }] : []),
    { name: 'attributes', title: 'Attributes' },
    { name: 'metadata', title: 'Metadata' },
  ];
  const tab = useTab(tabs);
  return (
    <>
      <Tabs tabs={tabs} />
      {tab === 'allocations' && <Shown live={allocations}>{(rows) => <AllocationsTab allocations={rows} />}</Shown>}
      {tab === 'allocations' && <Paging next={allocations.nextToken} />}
      {tab === 'events' && <EventsTab node={node} />}
      {tab === 'drivers' && <DriversTab node={node} />}
      {tab === 'csi' && <CsiTab node={node} />}
      {tab === 'attributes' && <PairsTab title="Attributes" pairs={node.Attributes} />}
      {tab === 'metadata' && <PairsTab title="Metadata" pairs={node.Meta} />}
    </>
  );
}
