import type { AllocationListStub, HostVolumeStub } from '@steppe/api';
import { Link } from 'wouter-preact';
import { client } from '../data/client.js';
import { useEach } from '../data/use-each.js';
import { useLive } from '../data/use-live.js';
import { useQuery } from '../data/use-query.js';
import { Choice } from '../parts/choice.js';
import { DataTable } from '../parts/data-table.js';
import { IfAllowed } from '../parts/if-allowed.js';
import { Label } from '../parts/label.js';
import { NothingVisible } from '../parts/nothing-visible.js';
import { Page } from '../parts/page.js';
import { Shown } from '../parts/shown.js';
import { Squares } from '../parts/squares.js';
import { formatBytes } from '../data/units.js';
import { volumeLink } from './volumes/volume-address.js';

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
  /** Names by id. */
  readonly nodes: ReadonlyMap<string, string>;
  readonly isFiltered: boolean;
}

function DynamicVolumes({ volumes, nodes, isFiltered }: DynamicProps) {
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
      nothing={isFiltered ? 'No volume matches these filters.' : <NothingVisible what="volumes" />}
      columns={[
        {
          name: 'Volume',
          by: ({ Name }) => Name,
          show: (volume) => <Link href={volumeLink(volume)}>{volume.Name}</Link>,
        },
        { name: 'State', by: ({ State }) => State, show: ({ State }) => <Label status={State} /> },
        {
          name: 'Used by',
          by: ({ ID }) => -(users.get(ID)?.length ?? 0),
          show: ({ ID }) => {
            const allocations = users.get(ID);
            if (allocations === undefined) return null;
            return allocations.length === 0 ? <span class="quiet">nobody</span> : <Squares allocations={allocations} />;
          },
        },
        {
          name: 'Node',
          by: ({ NodeID }) => nodes.get(NodeID) ?? '',
          show: ({ NodeID }) => <Link href={`/clients/${NodeID}`}>{nodes.get(NodeID) ?? NodeID.slice(0, 8)}</Link>,
        },
        {
          name: 'Capacity',
          isNumber: true,
          by: ({ CapacityBytes }) => CapacityBytes,
          show: ({ CapacityBytes }) =>
            CapacityBytes > 0 ? formatBytes(CapacityBytes) : <span class="quiet">no limit</span>,
        },
        {
          name: 'Plugin',
          by: ({ PluginID }) => PluginID,
          show: ({ PluginID }) => PluginID || <span class="quiet">none</span>,
        },
        { name: 'Namespace', by: ({ Namespace }) => Namespace, show: ({ Namespace }) => Namespace },
      ]}
    />
  );
}

/** Dynamic and static host volumes. Filters are in the address. */
export function Volumes() {
  const [{ text = '', state = '', namespace = '*' }, change] = useQuery();
  const namespaces = useLive('/v1/namespaces');
  const volumes = useLive('/v1/volumes', { type: 'host', namespace });
  const nodes = useLive('/v1/nodes');
  const filterBy = (name: string) => (value: string) => change({ [name]: value }, { replace: true });
  const isNamed = (name: string): boolean => name.toLowerCase().includes(text.toLowerCase());
  const fixed = (nodes.value ?? []).flatMap(({ ID: nodeId, Name: node, HostVolumes }) =>
    Object.values(HostVolumes ?? {})
      // The others are dynamic.
      .filter(({ ID, Name }) => ID === '' && isNamed(Name))
      .map(({ Name: name, Path: path, ReadOnly }): FixedVolume => ({ name, node, nodeId, path, isReadOnly: ReadOnly })),
  );
  return (
    <Page
      title="Volumes"
      actions={
        <IfAllowed needs="NsOpAnyOf * host-volume-create host-volume-register">
          <Link href="/storage/volumes/new" class="button">
            New volume
          </Link>
        </IfAllowed>
      }
    >
      <form class="filters" onSubmit={(event) => event.preventDefault()}>
        <label>
          Name{' '}
          <input type="search" value={text} onInput={({ currentTarget }) => filterBy('text')(currentTarget.value)} />
        </label>
        <Choice name="State" chosen={state} options={STATES} choose={filterBy('state')} />
        <Choice
          name="Namespace"
          chosen={namespace === '*' ? '' : namespace}
          options={(namespaces.value ?? []).map(({ Name }) => Name)}
          choose={filterBy('namespace')}
        />
      </form>
      <Shown live={volumes}>
        {(rows) => (
          <DynamicVolumes
            volumes={rows
              .filter(({ Name, State }) => isNamed(Name) && (state === '' || State === state))
              .toSorted(byName)}
            nodes={new Map((nodes.value ?? []).map(({ ID, Name }) => [ID, Name]))}
            isFiltered={text !== '' || state !== '' || namespace !== '*'}
          />
        )}
      </Shown>
      {fixed.length === 0 ? null : (
        <div class="cards">
          <section class="wide" aria-labelledby="fixed">
            <h2 id="fixed">Static host volumes</h2>
            <DataTable<FixedVolume>
              caption="Static host volumes"
              nothing=""
              rows={fixed.toSorted((a, b) => a.name.localeCompare(b.name))}
              keyOf={({ name, nodeId }) => `${name} ${nodeId}`}
              columns={[
                { name: 'Volume', by: ({ name }) => name, show: ({ name }) => name },
                {
                  name: 'Node',
                  by: ({ node }) => node,
                  show: ({ node, nodeId }) => <Link href={`/clients/${nodeId}`}>{node}</Link>,
                },
                { name: 'Directory', by: ({ path }) => path, show: ({ path }) => <code>{path}</code> },
                { name: 'Access', show: ({ isReadOnly }) => (isReadOnly ? 'read-only' : 'read-write') },
              ]}
            />
          </section>
        </div>
      )}
    </Page>
  );
}
