import type { CSIVolume } from '@steppe/api';
import { usePathname } from 'wouter-preact/use-browser-location';
import { capitalized } from '../data/message-text.js';
import { formatBytes } from '../data/units.js';
import { useLive } from '../data/use-live.js';
import { Callout } from '../parts/callout.js';
import { Card } from '../parts/card.js';
import { DataTable } from '../parts/data-table.js';
import { Facts, type Fact } from '../parts/facts.js';
import { IfAllowed } from '../parts/if-allowed.js';
import { Label } from '../parts/label.js';
import { Moment, msOf } from '../parts/moment.js';
import { Page } from '../parts/page.js';
import { Shown } from '../parts/shown.js';
import { writeVolumes } from './csi/csi-access.js';
import { CSI_VOLUMES_LINK } from './csi/csi-address.js';
import { linkToNode, linkToPlugin } from './csi/csi-links.js';
import { healthyControllers, healthyNodes, volumeStatus } from './csi/csi-status.js';
import { VolumeActions } from './csi/volume-actions.js';
import { keyOf } from './job/job-key.js';
import { lines, pairTexts } from './volumes/code-lines.js';
import { VolumeUsers } from './volumes/volume-users.js';

/** A CSI volume with its claims and attachments. */
export function CsiVolume() {
  const { id, namespace } = keyOf(usePathname());
  const live = useLive('/v1/volume/csi/{id}', { id, namespace });
  const { value } = live;
  return (
    <Page
      title={id}
      parents={[['CSI volumes', CSI_VOLUMES_LINK]]}
      status={value && <Label {...volumeStatus(value)} />}
      facts={
        value && [
          ['Namespace', value.Namespace],
          ['Plugin', linkToPlugin(value.PluginID)],
          ['Capacity', sizeOf(value.Capacity) ?? 'unknown'],
          ['Created', <Moment at={msOf(value.CreateTime)} />],
        ]
      }
      actions={
        value && (
          <IfAllowed needs={writeVolumes(namespace)}>
            <VolumeActions of={value} />
          </IfAllowed>
        )
      }
    >
      <Shown live={live}>{(volume) => <Parts volume={volume} />}</Shown>
    </Page>
  );
}

function Parts({ volume }: { readonly volume: CSIVolume }) {
  const { status, tone, reason } = volumeStatus(volume);
  return (
    <div class="stack">
      {reason === undefined ? null : (
        <Callout tone={tone} title={`This volume ${tone === 'danger' ? 'is' : 'has not finished'} ${status}`}>
          <p>{capitalized(reason)}</p>
        </Callout>
      )}
      <VolumeUsers
        source={volume.ID}
        allocations={volume.Allocations ?? []}
        moreColumns={[
          { name: 'Claim', show: ({ ID }) => (ID in (volume.WriteAllocs ?? {}) ? 'write' : 'read') },
          { name: 'Node', show: linkToNode },
        ]}
      />
      <Card title="Attachments">
        <DataTable
          caption="Attachments"
          nothing="The volume is not attached to any node."
          rows={volume.Attachments ?? []}
          keyOf={({ NodeID }) => NodeID}
          columns={[
            { name: 'Node', show: linkToNode },
            {
              name: 'Status',
              show: ({ Status, Problem }) => (
                <Label status={Status} tone={Problem ? 'warning' : Status === 'attached' ? 'success' : 'info'} />
              ),
            },
            { name: 'Problem', isProse: true, show: ({ Problem }) => Problem || <span class="quiet">none</span> },
          ]}
        />
      </Card>
      <Card title="Details">
        <Facts of={detailsOf(volume)} />
      </Card>
    </div>
  );
}

const sizeOf = (bytes: number): string | undefined => (bytes > 0 ? formatBytes(bytes) : undefined);

const detailsOf = (volume: CSIVolume): readonly Fact[] => [
  ['Name', volume.Name || undefined],
  ['External ID', <code>{volume.ExternalID}</code>],
  ['Provider', `${volume.Provider} ${volume.ProviderVersion}`.trim() || undefined],
  ['Controllers', healthyControllers(volume)],
  ['Nodes', healthyNodes(volume)],
  [
    'Capabilities',
    lines((volume.RequestedCapabilities ?? []).map((each) => `${each.AccessMode}, ${each.AttachmentMode}`)),
  ],
  ['Topology', lines((volume.Topologies ?? []).map(({ Segments }) => pairTexts(Segments).join(', '))) ?? 'any node'],
  ['Minimum capacity', sizeOf(volume.RequestedCapacityMin)],
  ['Maximum capacity', sizeOf(volume.RequestedCapacityMax)],
  ['File system', volume.MountOptions?.FSType || undefined],
  ['Mount flags', volume.MountOptions?.MountFlags?.length ? 'set, but never shown' : undefined],
  ['From snapshot', volume.SnapshotID || undefined],
  ['Clone of', volume.CloneID || undefined],
  ['Parameters', lines(pairTexts(volume.Parameters))],
  ['Context', lines(pairTexts(volume.Context))],
];
