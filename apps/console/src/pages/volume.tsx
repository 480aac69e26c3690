import type { HostVolume, HostVolumeStub, TaskGroupHostVolumeClaim } from '@steppe/api';
import { HardDrive, Trash2 } from 'lucide-preact';
import { Link, Redirect, useLocation, useParams } from 'wouter-preact';
import { client } from '../data/client.js';
import { useLive } from '../data/use-live.js';
import { useNodeNames } from '../data/use-nodes-once.js';
import { Action } from '../parts/action.js';
import { Callout } from '../parts/callout.js';
import { Card } from '../parts/card.js';
import { DataTable } from '../parts/data-table.js';
import { Facts, type Fact } from '../parts/facts.js';
import { Label } from '../parts/label.js';
import { Moment, msOf } from '../parts/moment.js';
import { Page } from '../parts/page.js';
import { jobLink } from '../data/job-link.js';
import { Shown } from '../parts/shown.js';
import { formatBytes } from '../data/units.js';
import { keyOf } from './job/job-key.js';
import { lines, pairTexts } from './volumes/code-lines.js';
import { volumeLink, volumePath } from './volumes/volume-address.js';
import { VolumeUsers } from './volumes/volume-users.js';

const PARENTS = [['Volumes', '/storage']] as const;

/** What is lost with a volume. */
function consequenceOf({ Name, PluginID, State, HostPath }: HostVolume): string {
  if (PluginID === '') return `Jobs can no longer use "${Name}". Its directory ${HostPath} is kept.`;
  if (State === 'unavailable') {
    return `The node of "${Name}" is unavailable. The volume will be deregistered immediately, and its data stays on the node.`;
  }
  return `The volume "${Name}" will be deleted with all its files.`;
}

function DeleteButton({ of: volume }: { readonly of: HostVolume }) {
  const [, go] = useLocation();
  const isUnavailable = volume.State === 'unavailable';
  const run = async (): Promise<string> => {
    const asked = { id: volume.ID, namespace: volume.Namespace, ...(isUnavailable ? { force: true } : {}) };
    await client.delete('/v1/volume/host/{id}', asked);
    go('/storage');
    return `Deleted the volume "${volume.Name}".`;
  };
  return (
    <Action
      kind="destructive"
      icon={Trash2}
      needs={`DELETE ${volumePath(volume)}`}
      isDisabled={(volume.Allocations ?? []).length > 0}
      run={run}
      consequence={consequenceOf(volume)}
    >
      Delete
    </Action>
  );
}

/** How jobs may use a volume, and what its creator asked for. */
function detailsOf(volume: HostVolume): readonly Fact[] {
  const { ID, PluginID, NodePool, RequestedCapabilities, Parameters, Constraints, CapacityBytes, HostPath } = volume;
  return [
    ['ID', <code>{ID}</code>],
    ['Host path', <code>{HostPath}</code>],
    ['Plugin', PluginID || 'none (registered)'],
    ['Node pool', NodePool],
    ['Capacity', CapacityBytes > 0 ? formatBytes(CapacityBytes) : 'no limit'],
    ['Capabilities', lines((RequestedCapabilities ?? []).map((each) => `${each.AccessMode}, ${each.AttachmentMode}`))],
    ['Parameters', lines(pairTexts(Parameters))],
    ['Constraints', lines((Constraints ?? []).map((each) => `${each.LTarget} ${each.Operand} ${each.RTarget}`))],
  ];
}

/** Task groups that keep using the volume. */
function Claims({ of: { ID, Name, Namespace } }: { readonly of: HostVolume }) {
  const claims = useLive('/v1/volumes/claims', { namespace: Namespace, volume_name: Name });
  const own = (claims.value ?? []).filter(({ VolumeID }) => VolumeID === ID);
  if (own.length === 0) return null;
  return (
    <Card
      title="Claims"
      actions={<span class="quiet">These task groups are only placed on the node of this sticky volume.</span>}
    >
      <DataTable<TaskGroupHostVolumeClaim>
        caption="Claims"
        nothing=""
        rows={own}
        keyOf={({ ID: id = '' }) => id}
        columns={[
          {
            name: 'Job',
            show: ({ JobID = '' }) => <Link href={jobLink({ ID: JobID, Namespace })}>{JobID}</Link>,
          },
          { name: 'Task group', show: ({ TaskGroupName }) => TaskGroupName },
          {
            name: 'Actions',
            show: ({ ID: id = '', TaskGroupName = '' }) => (
              <Action
                kind="destructive"
                needs={`NsOpAnyOf ${Namespace} host-volume-delete`}
                consequence={`The next allocation of the group "${TaskGroupName}" may use another volume, without the files in this one.`}
                run={async () => {
                  await client.delete('/v1/volumes/claim/{id}', { id, namespace: Namespace });
                  return 'Deleted the claim.';
                }}
              >
                Delete the claim
              </Action>
            ),
          },
        ]}
      />
    </Card>
  );
}

function VolumeAt({ id, namespace }: { readonly id: string; readonly namespace: string }) {
  const live = useLive('/v1/volume/host/{id}', { id, namespace });
  const { value } = live;
  const nodes = useNodeNames(value === undefined ? [] : [value.NodeID]);
  const node = value && (
    <Link href={`/clients/${value.NodeID}`}>{nodes.get(value.NodeID) ?? value.NodeID.slice(0, 8)}</Link>
  );
  return (
    <Page
      title={value?.Name ?? 'Volume'}
      parents={PARENTS}
      status={value && <Label status={value.State} />}
      facts={
        value && [
          ['Namespace', value.Namespace],
          ['Node', node],
          ['Created', <Moment at={msOf(value.CreateTime)} />],
        ]
      }
      actions={value && <DeleteButton of={value} />}
    >
      <Shown live={live}>
        {(volume) => (
          <div class="stack">
            {volume.State === 'unavailable' ? (
              <Callout tone="danger" title="This volume is unavailable">
                <p>Allocations that need it cannot be placed until the node {node} reports it again.</p>
              </Callout>
            ) : null}
            <VolumeUsers source={volume.Name} allocations={volume.Allocations ?? []} />
            <Claims of={volume} />
            <Card title="Details">
              <Facts of={detailsOf(volume)} />
            </Card>
          </div>
        )}
      </Shown>
    </Page>
  );
}

/** Finds a volume by the start of its id, as people type it. */
function VolumeBy({ prefix }: { readonly prefix: string }) {
  const found = useLive('/v1/volumes', { type: 'host', namespace: '*', prefix });
  const [first, ...others] = found.value ?? [];
  if (first !== undefined && others.length === 0) return <Redirect to={volumeLink(first)} replace />;
  return (
    <Page title="Volume" parents={PARENTS} facts={[['ID prefix', <code>{prefix}</code>]]}>
      <Shown live={found}>
        {(volumes) => (
          <DataTable<HostVolumeStub>
            caption="Volumes with this ID prefix"
            icon={HardDrive}
            nothing="There is no such volume."
            rows={volumes}
            keyOf={({ ID }) => ID}
            columns={[
              { name: 'Volume', show: (volume) => <Link href={volumeLink(volume)}>{volume.Name}</Link> },
              { name: 'ID', show: ({ ID }) => <code>{ID}</code> },
              { name: 'Namespace', show: ({ Namespace }) => Namespace },
            ]}
          />
        )}
      </Shown>
    </Page>
  );
}

/** A volume that users have created, with those who use it. */
export function Volume() {
  const { id: address = '' } = useParams<{ id?: string }>();
  const { id, namespace } = keyOf(address);
  return address.includes('@') || address.includes('%40') ? (
    <VolumeAt key={address} id={id} namespace={namespace} />
  ) : (
    <VolumeBy prefix={id} />
  );
}
