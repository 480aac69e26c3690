import type { ApiClient } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import {
  backupRecordId,
  readAppState,
  readBackupRecord,
  requireDeployed,
  withAppVolumes,
  type BackupRecord,
  type DeployedApp,
} from '@steppe/apps/internal';
import { stepId } from '@steppe/domain/apps/internal';
import { parseAppVolume } from '@steppe/domain/internal';
import { retry } from '@steppe/runtime/internal';
import type { AppTarget } from '../covered-volumes.js';
import { volumeFile } from '../repository.js';
import { RETRY } from './run-deps.js';
import { Postponed, type Saving } from './saving.js';

const DEPLOYMENT_WAIT = { ...RETRY, maxAttempts: 90 };

const keyOf = (source: string): string => parseAppVolume(source)?.name ?? source;

/** Stores the volumes of an app, and returns their IDs for its record. */
export async function saveApp(saving: Saving, { namespace, app: name, sources }: AppTarget): Promise<BackupRecord> {
  const { client, signal, isLast, store } = saving;
  const check = (): Promise<void> => requireSettled(client, name);
  // A deployment that never ends must not leave the app without backups.
  await (isLast ? retry({ ...DEPLOYMENT_WAIT, signal }, check).catch(() => undefined) : check());
  const app = requireDeployed(await readAppState(client, { name, caller: 'command' }));
  const volumes = volumeIdsOf(app);
  requireSameVolumes(app, volumes, await readBackupRecord(client, name));
  await withAppVolumes(saving, app, async (read) => {
    for (const source of sources)
      await store(volumeFile({ namespace, app: name, volume: keyOf(source) }), (onTorn) => read(source, onTorn));
  });
  return { volumes };
}

/** Rejects during a deployment, which may need the memory that a backup takes, or may be running a migration. */
async function requireSettled(client: ApiClient, id: string): Promise<void> {
  const deployment = await unlessMissing(client.get('/v1/job/{id}/deployment', { id }));
  const step = await unlessMissing(client.get('/v1/job/{id}', { id: stepId(id) }));
  if ([deployment?.Status, step?.Status].some((status) => status === 'pending' || status === 'running'))
    throw new Postponed('It is being deployed.');
}

/** The IDs of the volumes of an app, by their names in its settings. */
export const volumeIdsOf = ({ spec, volumes = [] }: DeployedApp): Record<string, string> =>
  Object.fromEntries(
    volumes
      .filter(({ Name }) => spec.runtime.volumes.some(({ source }) => source === Name))
      .map(({ Name, ID }) => [keyOf(Name), ID]),
  );

/** Refuses a replaced volume. It may be empty, and its backups would in time displace those that have the data. */
function requireSameVolumes(
  { name: app, namespace }: DeployedApp,
  now: Readonly<Record<string, string>>,
  record: BackupRecord | undefined,
): void {
  const [name] = Object.entries(record?.volumes ?? {}).find(([key, id]) => (now[key] ?? id) !== id) ?? [];
  if (name !== undefined)
    throw new Error(
      `The volume "${name}" was replaced, and may be empty. \`steppe backups restore -namespace=${namespace} ${app}\` brings its data back. To back it up as it is, run \`steppe job stop -purge -namespace=${namespace} ${backupRecordId(app)}\`.`,
    );
}
