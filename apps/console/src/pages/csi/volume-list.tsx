import type { CSIVolumeListStub } from '@steppe/api';
import { HardDrive } from 'lucide-preact';
import { contains } from '../../data/filter.js';
import { counted } from '../../data/units.js';
import { useLive } from '../../data/use-live.js';
import { useQuery } from '../../data/use-query.js';
import { DataTable, type Column } from '../../parts/data-table.js';
import { Label } from '../../parts/label.js';
import { NothingVisible } from '../../parts/nothing-visible.js';
import { Paging } from '../../parts/paging.js';
import { Shown } from '../../parts/shown.js';
import { linkToNode, linkToPlugin, linkToVolume } from './csi-links.js';
import { volumeStatus } from './csi-status.js';

const PAGE_SIZE = 50;

const claimsOf = ({ CurrentWriters, CurrentReaders }: CSIVolumeListStub): string =>
  Object.entries({ writer: CurrentWriters, reader: CurrentReaders })
    .flatMap(([noun, count]) => (count > 0 ? counted(count, noun) : []))
    .join(', ');

function nodesOf({ Attachments }: CSIVolumeListStub) {
  const [first, ...others] = Attachments ?? [];
  if (first === undefined) return <span class="quiet">none</span>;
  return others.length === 0 ? linkToNode(first) : counted(others.length + 1, 'node');
}

const COLUMNS: readonly Column<CSIVolumeListStub>[] = [
  { name: 'Volume', by: ({ ID }) => ID, show: linkToVolume },
  { name: 'State', by: (volume) => volumeStatus(volume).status, show: (volume) => <Label {...volumeStatus(volume)} /> },
  { name: 'Claims', by: claimsOf, show: (volume) => claimsOf(volume) || <span class="quiet">none</span> },
  { name: 'Node', show: nodesOf },
  { name: 'Plugin', isMinor: true, by: ({ PluginID }) => PluginID, show: ({ PluginID }) => linkToPlugin(PluginID) },
  { name: 'Namespace', by: ({ Namespace }) => Namespace, show: ({ Namespace }) => Namespace },
];

interface CsiVolumeListProps {
  readonly of: { readonly namespace: string } | { readonly node_id: string } | { readonly plugin_id: string };
  /** A part of the ID or name. */
  readonly text?: string;
}

/** The CSI volumes of a namespace, a node or a plugin. */
export function CsiVolumeList({ of, text = '' }: CsiVolumeListProps) {
  const [{ from = '' }] = useQuery();
  const filter = text === '' ? '' : `${contains('ID', text)} or ${contains('Name', text)}`;
  const live = useLive('/v1/volumes?type=csi', {
    namespace: '*',
    ...of,
    filter,
    per_page: PAGE_SIZE,
    next_token: from,
  });
  return (
    <Shown live={live}>
      {(volumes) => (
        <>
          <DataTable<CSIVolumeListStub>
            caption="CSI volumes"
            icon={HardDrive}
            nothing={text === '' ? <NothingVisible what="CSI volumes" /> : 'No volume matches these filters.'}
            rows={volumes}
            keyOf={({ ID, Namespace }) => `${Namespace}/${ID}`}
            columns={COLUMNS}
          />
          <Paging next={live.nextToken} />
        </>
      )}
    </Shown>
  );
}
