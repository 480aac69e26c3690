import { EngineStateStore } from '@steppe/state';
import { CSI_ATTACHMENTS, CSI_VOLUMES } from '@steppe/state/internal';
import { isSteppeError } from '@steppe/values';
import type { Step } from '../history.js';
import type { Region } from '../region.js';
import { csiVolumeIn } from '../rows.js';
import { SECOND } from '../time.js';
import { CSI_REQUESTS, PLUGIN } from './volume-uses.js';

/** Makes a disk, and stores it as a volume. */
export async function createVolume(
  region: Region,
  { volume: id, rack, on }: Extract<Step, { do: 'create-volume' }>,
): Promise<void> {
  if (csiVolumeIn(region.state, id) !== undefined) return;
  const shared = on === undefined ? undefined : csiVolumeIn(region.state, on)?.externalId;
  const externalId = shared ?? `${id}@${region.state.index}`;
  if (shared === undefined) region.storage.disks.set(externalId, new Map());
  const requestedCapabilities = Object.values(CSI_REQUESTS)
    .filter(({ Source }) => id.startsWith(Source))
    .map((each) => ({
      accessMode: each.AccessMode,
      attachmentMode: 'AttachmentMode' in each ? each.AttachmentMode : 'file-system',
    }));
  const fields = {
    namespace: 'default',
    id,
    name: id,
    pluginId: PLUGIN,
    externalId,
    requestedCapabilities,
    topologies: rack ? [{ rack }] : [],
  };
  const row = CSI_VOLUMES.codec.decode(JSON.stringify(fields));
  await region.request((server) => server.get(EngineStateStore).transact((tx) => tx.put(CSI_VOLUMES, row)));
}

/** Does not wait for the outcome, so that the next steps race with the deletion. */
export async function startDeletion(region: Region, id: string): Promise<void> {
  const operations = await region.leader?.csiOperations();
  operations?.removals
    .delete({ namespace: 'default', id }, {}, new AbortController().signal)
    .catch((error: unknown) => {
      if (!isSteppeError(error)) throw error;
    });
}

export function breakDisk({ state, storage, nowMs }: Region, step: Extract<Step, { do: 'break-disk' }>): void {
  const externalId = csiVolumeIn(state, step.volume)?.externalId ?? '';
  storage.outages.set(externalId, { fromMs: nowMs, untilMs: nowMs + step.seconds * SECOND });
}

export function loseDisk({ state, storage }: Region, id: string): void {
  const isUsed = state.rows(CSI_ATTACHMENTS).some(({ volumeId }) => volumeId === id);
  if (!isUsed) storage.disks.delete(csiVolumeIn(state, id)?.externalId ?? '');
}
