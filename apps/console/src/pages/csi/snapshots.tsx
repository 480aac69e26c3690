import type { CSISnapshot } from '@steppe/api';
import { useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { formatBytes } from '../../data/units.js';
import { useLive } from '../../data/use-live.js';
import { Action } from '../../parts/action.js';
import { Card } from '../../parts/card.js';
import { DataTable } from '../../parts/data-table.js';
import { Label } from '../../parts/label.js';
import { Moment } from '../../parts/moment.js';
import { writeVolumes } from './csi-access.js';

const PAGE_SIZE = 100;

/** The snapshots of a plugin. Each read is a call to the storage system, so they are listed only on request. */
export function Snapshots({ pluginId }: { readonly pluginId: string }) {
  const [rows, setRows] = useState<readonly CSISnapshot[]>();
  const [next, setNext] = useState('');
  // Snapshots belong to no namespace, but the token's permissions are checked in one.
  const names = useLive('/v1/namespaces').value?.map(({ Name }) => Name) ?? [];
  const namespace = names.includes('default') ? 'default' : (names[0] ?? 'default');
  const list = async (from: string): Promise<undefined> => {
    const page = await client.get('/v1/volumes/snapshot', {
      namespace,
      plugin_id: pluginId,
      per_page: PAGE_SIZE,
      next_token: from,
    });
    setRows((before = []) => [...(from === '' ? [] : before), ...(page.Snapshots ?? [])]);
    setNext(page.NextToken);
    return undefined;
  };
  const remove = async (id: string): Promise<string> => {
    await client.delete('/v1/volumes/snapshot', { namespace, plugin_id: pluginId, snapshot_id: id });
    setRows((before) => before?.filter(({ ID }) => ID !== id));
    return `Deleted the snapshot "${id}".`;
  };
  return (
    <Card
      title="Snapshots"
      actions={
        <>
          {next === '' ? null : <Action run={() => list(next)}>List more</Action>}
          <Action run={() => list('')}>List snapshots</Action>
        </>
      }
    >
      <DataTable<CSISnapshot>
        caption="Snapshots"
        nothing={
          rows === undefined ? 'Snapshots are read from the storage system on request.' : 'There are no snapshots.'
        }
        rows={rows ?? []}
        keyOf={({ ID }) => ID}
        columns={[
          { name: 'Snapshot', by: ({ ID }) => ID, show: ({ ID }) => <code>{ID}</code> },
          { name: 'State', show: ({ IsReady }) => <Label status={IsReady ? 'ready' : 'pending'} /> },
          {
            name: 'External volume',
            by: ({ ExternalSourceVolumeID }) => ExternalSourceVolumeID,
            show: ({ ExternalSourceVolumeID }) => <code>{ExternalSourceVolumeID}</code>,
          },
          {
            name: 'Size',
            isNumber: true,
            show: ({ SizeBytes }) => (SizeBytes > 0 ? formatBytes(SizeBytes) : 'unknown'),
          },
          {
            name: 'Created',
            by: ({ CreateTime }) => -CreateTime,
            show: ({ CreateTime }) => <Moment at={CreateTime * 1_000} />,
          },
          {
            name: 'Actions',
            show: ({ ID }) => (
              <Action
                kind="destructive"
                needs={writeVolumes(namespace)}
                consequence={`The storage system will delete the snapshot "${ID}" with its data.`}
                run={() => remove(ID)}
              >
                Delete the snapshot
              </Action>
            ),
          },
        ]}
      />
    </Card>
  );
}
