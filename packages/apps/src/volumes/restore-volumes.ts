// The one procedure by which volumes get other data. It holds them all, stops their allocations, fills them, records
// that, and releases them. The holds are on the nodes' disks, so nothing starts after an interruption at any step, and
// repeating the procedure finishes it.
import { UnexpectedResponse, type ApiClient, type App } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { stepId } from '@steppe/domain/apps/internal';
import { parseAppVolume } from '@steppe/domain/internal';
import { errorMessage } from '@steppe/values';
import type { Session } from '../events.js';
import { readBackupRecord, updateBackupRecord } from '../status/backup-record.js';
import { abandonVolume } from './app-volumes.js';
import type { Chunks } from './archive-label.js';
import { describeVolume, type VolumeAddress } from './host-volumes.js';
import { holdVolume, readVolumeStatus, releaseVolume, stopUsers, writeVolume } from './volume-files.js';

/** A session that may change volumes of several namespaces. */
export interface VolumeSession extends Session {
  readonly clientFor: (namespace: string) => ApiClient;
}

export interface Succession {
  readonly volume: VolumeAddress;
  /** The volume whose place it takes. Its registration ends, and its files stay. */
  readonly predecessor?: VolumeAddress | undefined;
}

export interface Restoration extends Succession {
  /** Opens the tar archive, which must throw instead of ending unless it is complete. */
  readonly read: () => Chunks;
  /** Whether the files get the owner of the volume. Those of an app always do, because all its tasks have one user. */
  readonly takesOwner?: boolean;
  /** Says where the data comes from, for `steppe app status`. */
  readonly source: string;
}

export async function restoreVolumes(session: VolumeSession, all: readonly Restoration[]): Promise<void> {
  const newlyHeld: VolumeAddress[] = [];
  let mayHaveChanged = false;
  try {
    for (const { volume } of all) {
      if (!(await readVolumeStatus(session, volume)).IsHeld) newlyHeld.push(volume);
      await holdVolume(session, volume);
    }
    const volumes = all.map(({ volume }) => volume);
    await stopUsers(session, volumes);
    for (const [at, { volume, read, takesOwner = false }] of all.entries()) {
      async function* tar(): Chunks {
        yield* read();
        mayHaveChanged = true;
      }
      const chown = takesOwner || parseAppVolume(volume.name) !== undefined;
      await writeVolume(session, volume, tar(), chown).catch((cause: unknown) => {
        if (at === 0 && isRefusedByNode(cause)) mayHaveChanged = false;
        throw new Error(`Error filling ${describeVolume(volume)}: ${errorMessage(cause)}`, { cause });
      });
    }
    for (const restoration of all) {
      await recordSuccession(session, restoration);
      await recordRestore(session, restoration);
    }
    for (const volume of volumes) await releaseVolume(session, volume);
  } catch (cause) {
    const isUndone = !mayHaveChanged && (await releaseAll(session, newlyHeld)) && newlyHeld.length === all.length;
    const reason = session.signal?.aborted === true ? 'The restore was interrupted' : errorMessage(cause);
    const outcome = isUndone ? 'The data is unchanged.' : 'Nothing starts on the data until you repeat this command.';
    throw new Error(`${reason.replace(/\.$/, '')}. ${outcome}`, { cause });
  }
}

const isRefusedByNode = (error: unknown): boolean =>
  error instanceof Error && error.cause instanceof UnexpectedResponse && error.cause.code === 'VOLUME_TRANSFER_REFUSED';

/** Resolves to whether all volumes have been released. */
export const releaseAll = async (session: Session, volumes: readonly VolumeAddress[]): Promise<boolean> =>
  (await Promise.allSettled(volumes.map((volume) => releaseVolume(session, volume)))).every(
    ({ status }) => status === 'fulfilled',
  );

/** Makes a filled volume the one that its app and its backups expect, and gives up its predecessor. */
export async function recordSuccession(session: VolumeSession, { volume, predecessor }: Succession): Promise<void> {
  const { name: Source, namespace, id: ID, nodeId: NodeID } = volume;
  const client = session.clientFor(namespace);
  const owner = await findOwner(client, volume);
  if (owner !== undefined) {
    const { app: name, key: Name } = owner;
    const others = owner.record.Volumes.filter((each) => each.Source !== Source);
    await client.put('/v1/steppe/app/{name}', { name }, { Volumes: [{ Name, Source, ID, NodeID }, ...others] });
    const { volumes } = (await readBackupRecord(client, name)) ?? {};
    if (volumes !== undefined) await updateBackupRecord(client, name, { volumes: { ...volumes, [Name]: ID } });
  }
  if (predecessor?.id) await abandonVolume({ ...session, client }, predecessor);
}

async function recordRestore({ clientFor }: VolumeSession, { volume, source }: Restoration): Promise<void> {
  const client = clientFor(volume.namespace);
  const owner = await findOwner(client, volume);
  if (owner === undefined) return;
  await forgetSteps(client, owner.app);
  await updateBackupRecord(client, owner.app, { restoredMs: Date.now(), restoredFrom: source });
}

/** Makes the next deployment of an app run its pre-deploy step, because the data that it has migrated was replaced. */
export async function forgetSteps(client: ApiClient, name: string): Promise<void> {
  const id = stepId(name);
  // The servers would learn of the step's success again from its job.
  if ((await unlessMissing(client.get('/v1/job/{id}', { id })))?.Status === 'dead')
    await client.delete('/v1/job/{id}', { id, purge: true });
  await client.put('/v1/steppe/app/{name}', { name }, { SucceededSteps: [] });
}

interface Owner {
  readonly app: string;
  readonly key: string;
  readonly record: App;
}

async function findOwner(client: ApiClient, { name, id }: VolumeAddress): Promise<Owner | undefined> {
  const parsed = id === '' ? undefined : parseAppVolume(name);
  const record = parsed && (await unlessMissing(client.get('/v1/steppe/app/{name}', { name: parsed.app })));
  return parsed && record && { app: parsed.app, key: parsed.name, record };
}
