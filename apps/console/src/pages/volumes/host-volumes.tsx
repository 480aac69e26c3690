import type { AllocationListStub, HostVolumeStub } from '@steppe/api';
import { HardDrive } from 'lucide-preact';
import { Link } from 'wouter-preact';
import { client } from '../../data/client.js';
import { pageOf } from '../../data/page-of.js';
import { useEach } from '../../data/use-each.js';
import { useLive } from '../../data/use-live.js';
import { useNodeNames, useNodesOnce } from '../../data/use-nodes-once.js';
import { useQuery } from '../../data/use-query.js';
import { Card } from '../../parts/card.js';
import { DataTable } from '../../parts/data-table.js';
import { Label } from '../../parts/label.js';
import { NothingVisible } from '../../parts/nothing-visible.js';
import { Paging } from '../../parts/paging.js';
import { Shown } from '../../parts/shown.js';
import { Squares } from '../../parts/squares.js';
import { formatBytes } from '../../data/units.js';
import { volumeLink } from './volume-address.js';
import { VolumeFilters } from './volume-filters.js';

/** The allocations of each volume take a request. */
const PAGE_SIZE = 25;
const STATES = ['ready', 'pending', 'unavailable'];

const byName = (a: { readonly Name: string }, b: { readonly Name: string }): number => a.Name.localeCompare(b.Name);

/** A static host volume, which all namespaces can use. */
interface FixedVolume {
  readonly name: string;
  readonly node: string;
  readonly nodeId: string;
  readonly path: string;
  readonly isReadOnly: boolean;
}

interface DynamicProps {
  readonly volumes: readonly HostVolumeStub[];
  readonly isFiltered: boolean;
}

function DynamicVolumes({ volumes, isFiltered }: DynamicProps) {
  const nodes = useNodeNames(volumes.map(({ NodeID }) => NodeID));
  const namespaces = new Map(volumes.map(({ ID, Namespace }) => [ID, Namespace]));
  const users = useEach<readonly AllocationListStub[]>([...namespaces.keys()], async (id, signal) => {
    const asked = { id, namespace: namespaces.get(id) ?? 'default' };
    return (await client.get('/v1/volume/host/{id}', asked, { signal })).Allocations ?? [];
  });
  return (
    <DataTable<HostVolumeStub>
      caption="Volumes"
      rows={volumes}
      keyOf={({ ID }) => ID}
      icon={HardDrive}
      hint={isFiltered ? undefined : <p>A dynamic host volume is a directory on a node that outlives allocations.</p>}
      nothing={isFiltered ? 'No volume matches these filters.' : <NothingVisible what="volumes" />}
      columns={[
        {
          name: 'Volume',
          by: ({ Name }) => Name,
          show: (volume) => (
            <Link class="clipped-name" title={volume.Name} href={volumeLink(volume)}>
              {volume.Name}
            </Link>
          ),
        },
        { name: 'State', by: ({ State }) => State, show: ({ State }) => <Label status={State} /> },
        {
          name: 'Allocations',
          by: ({ ID }) => -(users.get(ID)?.length ?? 0),
          show: ({ ID }) => {
            const allocations = users.get(ID);
            if (allocations === undefined) return null;
            return allocations.length === 0 ? <span class="quiet">none</span> : <Squares allocations={allocations} />;
          },
        },
        {
          name: 'Node',
          by: ({ NodeID }) => nodes.get(NodeID) ?? '',
          show: ({ NodeID }) => <Link href={`/clients/${NodeID}`}>{nodes.get(NodeID) ?? NodeID.slice(0, 8)}</Link>,
        },
        {
          name: 'Plugin',
          isMinor: true,
          by: ({ PluginID }) => PluginID,
          show: ({ PluginID }) => PluginID || <span class="quiet">none</span>,
        },
        { name: 'Namespace', by: ({ Namespace }) => Namespace, show: ({ Namespace }) => Namespace },
        {
          name: 'Capacity',
          isNumber: true,
          by: ({ CapacityBytes }) => CapacityBytes,
          show: ({ CapacityBytes }) =>
            CapacityBytes > 0 ? formatBytes(CapacityBytes) : <span class="quiet">no limit</span>,
        },
      ]}
    />
  );
}

/** Dynamic and static host volumes. Filters are in the address. */
export function HostVolumes() {
  const [{ text = '', state = '', namespace = '*', from = '' }] = useQuery();
  const volumes = useLive('/v1/volumes', { type: 'host', namespace });
  // Static volumes change only with the configuration of their node.
  const nodes = useNodesOnce('HostVolumes is not empty');
  const isNamed = (name: string): boolean => name.toLowerCase().includes(text.toLowerCase());
  const matching = (volumes.value ?? []).filter(
    ({ Name, State }) => isNamed(Name) && (state === '' || State === state),
  );
  const page = pageOf(matching.toSorted(byName), from, PAGE_SIZE);
  const fixed = nodes.flatMap(({ ID: nodeId, Name: node, HostVolumes }) =>
    Object.values(HostVolumes ?? {})
      // The others are dynamic.
      .filter(({ ID, Name }) => ID === '' && isNamed(Name))
      .map(({ Name: name, Path: path, ReadOnly }): FixedVolume => ({ name, node, nodeId, path, isReadOnly: ReadOnly })),
  );
  return (
    <>
      <VolumeFilters states={STATES} />
      <div class="stack">
        <Card title="Dynamic host volumes">
          <Shown live={volumes}>
            {() => <DynamicVolumes volumes={page.rows} isFiltered={text !== '' || state !== '' || namespace !== '*'} />}
          </Shown>
          <Paging next={page.next} />
        </Card>
        {fixed.length === 0 ? null : (
          <Card title="Static host volumes">
            <DataTable<FixedVolume>
              caption="Static host volumes"
              nothing=""
              rows={fixed.toSorted((a, b) => a.name.localeCompare(b.name))}
              keyOf={({ name, nodeId }) => `${name} ${nodeId}`}
              columns={[
                {
                  name: 'Volume',
                  by: ({ name }) => name,
                  show: ({ name }) => <span class="clipped-name">{name}</span>,
                },
                {
                  name: 'Node',
                  by: ({ node }) => node,
                  show: ({ node, nodeId }) => <Link href={`/clients/${nodeId}`}>{node}</Link>,
                },
                { name: 'Host path', by: ({ path }) => path, show: ({ path }) => <code>{path}</code>, isProse: true },
                { name: 'Access', show: ({ isReadOnly }) => (isReadOnly ? 'read-only' : 'read-write') },
              ]}
            />
          </Card>
        )}
      </div>
    </>
  );
}
