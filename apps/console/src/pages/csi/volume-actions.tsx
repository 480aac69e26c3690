import type { CSIVolume } from '@steppe/api';
import { Camera, Maximize2, Trash2, Unlink } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { useLocation } from 'wouter-preact';
import { client } from '../../data/client.js';
import { formatBytes } from '../../data/units.js';
import { useLive } from '../../data/use-live.js';
import { Action, type Outcome } from '../../parts/action.js';
import { Field } from '../access/form-parts.js';
import { useMayReadPlugins } from './csi-access.js';
import { CSI_VOLUMES_LINK } from './csi-address.js';
import { expansionOf } from './csi-request.js';
import { supports } from './plugin-features.js';

interface Props {
  readonly of: CSIVolume;
}

/** Offers what the plugin can do. All but deregistering need the permission to read it. */
export function VolumeActions({ of: volume }: Props) {
  const { ID: id, Namespace: namespace, ExternalID, Deleting } = volume;
  const [, go] = useLocation();
  const hasController = useMayReadPlugins() && volume.ControllersHealthy > 0;
  const plugin = useLive(hasController ? '/v1/plugin/csi/{id}' : undefined, { id: volume.PluginID }).value;
  const isInUse =
    (volume.Attachments ?? []).length + Object.keys({ ...volume.ReadAllocs, ...volume.WriteAllocs }).length > 0;
  const leaveAfter = async (request: Promise<unknown>, verb: string): Promise<string> => {
    await request;
    go(CSI_VOLUMES_LINK);
    return `${verb} the volume "${id}".`;
  };
  return (
    <>
      {!Deleting && supports(plugin, 'SupportsCreateDeleteSnapshot') ? <Snapshot of={volume} /> : null}
      {!Deleting && supports(plugin, 'SupportsExpand') ? <Expand of={volume} /> : null}
      <Action
        kind="destructive"
        icon={Unlink}
        isDisabled={isInUse}
        consequence={`Jobs can no longer use "${id}". This deletes no data: in the storage system, the volume is "${ExternalID}".`}
        run={() => leaveAfter(client.delete('/v1/volume/csi/{id}', { id, namespace }), 'Deregistered')}
      >
        Deregister
      </Action>
      {supports(plugin, 'SupportsCreateDelete') ? (
        <Action
          kind="destructive"
          icon={Trash2}
          isDisabled={isInUse}
          consequence={`The storage system will delete the volume "${id}" with all its data.`}
          run={() => leaveAfter(client.delete('/v1/volume/csi/{id}/delete', { id, namespace }), 'Deleted')}
        >
          Delete
        </Action>
      ) : null}
    </>
  );
}

function Snapshot({ of: { ID, Namespace, PluginID } }: Props) {
  const [name, setName] = useState('');
  const run = async (): Promise<string> => {
    // A plugin answers a name that it has seen with the earlier snapshot.
    const Name = name.trim() || `snapshot-${new Date().toISOString().replaceAll(/\D/g, '')}`;
    const asked = { Snapshots: [{ SourceVolumeID: ID, PluginID, Name }] };
    const [snapshot] = (await client.put('/v1/volumes/snapshot', { namespace: Namespace }, asked)).Snapshots ?? [];
    setName('');
    return `The snapshot "${snapshot?.ID ?? Name}" is ${snapshot?.IsReady ? 'ready' : 'not ready yet'}.`;
  };
  return (
    <Action
      icon={Camera}
      run={run}
      consequence="Tasks keep running, so the snapshot lacks what they have not yet written to the disk."
      fields={<Field label="Unique name (optional)" value={name} onInput={setName} />}
    >
      Snapshot
    </Action>
  );
}

function Expand({ of: volume }: Props) {
  const [size, setSize] = useState('');
  const run = async (): Promise<Outcome> => {
    const key = { id: volume.ID, namespace: volume.Namespace };
    const { Volumes, Warnings } = await client.put('/v1/volume/csi/{id}', key, {
      Volumes: [expansionOf(volume, size)],
    });
    return { text: `The capacity is now ${formatBytes(Volumes?.[0]?.Capacity ?? 0)}.`, warnings: Warnings };
  };
  return (
    <Action
      icon={Maximize2}
      run={run}
      consequence={`The storage system will enlarge "${volume.ID}". A volume cannot shrink again.`}
      fields={<Field label="New capacity" placeholder="20GiB" value={size} onInput={setSize} />}
    >
      Expand
    </Action>
  );
}
