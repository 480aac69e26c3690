// Backs up the volumes of all apps, in such a way that a slow or failing app cannot hold up the others.
import type { ApiClient } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import {
  backupRecordId,
  backUpVolumes,
  readAppState,
  readBackupRecord,
  requireDeployed,
  type BackupRecord,
  type DeployedApp,
} from '@steppe/apps/internal';
import { stepId } from '@steppe/domain/apps/internal';
import { parseAppVolume } from '@steppe/domain/internal';
import { SystemClock } from '@steppe/runtime';
import { raceDeadline, retry, withDeadline } from '@steppe/runtime/internal';
import { errorMessage, isSteppeError } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import type { AppWithVolumes } from '../covered-volumes.js';
import { volumeFile } from '../repository.js';
import type { Chunks } from '../restic-process.js';
import type { Restic } from '../restic.js';
import type { Connect } from './find-server.js';

const clock = new SystemClock();
const MAX_HOURS = 2;
const MAX_GIB = 200;
/** After this time, the next app starts beside one that has not ended. */
const HEAD_START_MS = 60_000;
const CONCURRENCY = 3;
const DEPLOYMENT_WAIT = { clock, backoff: { baseMs: 1_000, maxMs: 10_000 }, maxAttempts: 90 };

export interface AppsRun {
  readonly connect: () => Promise<Connect>;
  readonly open: (signal: AbortSignal) => Promise<Pick<Restic, 'store'>>;
  /** This function is called with the result of each app. */
  readonly record: (app: AppWithVolumes, change: BackupRecord) => Promise<void>;
  readonly warn: (text: string) => void;
  readonly signal: AbortSignal;
}

/** A failure that the app has caused, as opposed to one of the repository or the servers. */
class AppFailure extends Error {}

/**
 * An app that meets a deployment, a full node or a failing repository gets a second attempt, alone, after the others.
 */
export async function backUpApps(apps: readonly AppWithVolumes[], run: AppsRun): Promise<void> {
  const postponed: AppWithVolumes[] = [];
  const active = new Set<Promise<unknown>>();
  const attemptOrPostpone = async (app: AppWithVolumes): Promise<void> => {
    if (!(await attemptApp(app, run, 'first'))) postponed.push(app);
  };
  for (const app of apps) {
    const backup: Promise<unknown> = attemptOrPostpone(app).finally(() => active.delete(backup));
    active.add(backup);
    await raceDeadline({ clock, timeoutMs: HEAD_START_MS }, () => backup).catch(() => undefined);
    if (active.size >= CONCURRENCY) await Promise.race(active);
  }
  await Promise.all(active);
  for (const app of postponed) await attemptApp(app, run, 'last');
}

/** Resolves to whether a result was recorded. If not, the app needs another attempt. */
async function attemptApp(target: AppWithVolumes, run: AppsRun, attempt: 'first' | 'last'): Promise<boolean> {
  const goodMs = Date.now();
  const reason = (): Error => new AppFailure(`It has taken longer than ${MAX_HOURS} hours.`);
  const limit = { clock, timeoutMs: MAX_HOURS * 3_600_000, reason, signals: [run.signal] };
  try {
    const volumes = await withDeadline(limit, async (signal) => {
      const client = (await run.connect())(target.namespace);
      const check = (): Promise<void> => requireSettled(client, target.app);
      // A deployment that never ends must not leave the app without backups.
      await (attempt === 'first' ? check() : retry({ ...DEPLOYMENT_WAIT, signal }, check).catch(() => undefined));
      return saveApp(client, target, { ...run, signal }, await run.open(signal));
    });
    await run.record(target, { goodMs, volumes, failure: undefined, isShared: undefined });
  } catch (error) {
    const isAppFailure = error instanceof AppFailure;
    const lacksRoom = isAppFailure && isSteppeError(error.cause, 'APP_NO_ROOM');
    if (attempt === 'first' && (!isAppFailure || lacksRoom)) return false;
    const remedy = lacksRoom ? 'Make room for one more instance on its node, and in its namespace. ' : '';
    const failure = isAppFailure ? `Its backup has failed. ${remedy}${error.message}` : errorMessage(error);
    await run.record(target, { failure: oneLine(failure), isShared: !isAppFailure });
  }
  return true;
}

/** Rejects during a deployment, which may need the memory that a backup takes, or may be running a migration. */
async function requireSettled(client: ApiClient, id: string): Promise<void> {
  const deployment = await unlessMissing(client.get('/v1/job/{id}/deployment', { id }));
  const step = await unlessMissing(client.get('/v1/job/{id}', { id: stepId(id) }));
  if ([deployment?.Status, step?.Status].some((status) => status === 'pending' || status === 'running'))
    throw new Error('It is being deployed.');
}

/** The IDs of the volumes of an app, by their names in its settings. */
export const volumeIdsOf = ({ spec, volumes = [] }: DeployedApp): Record<string, string> =>
  Object.fromEntries(
    volumes
      .filter(({ Name }) => spec.runtime.volumes.some(({ source }) => source === Name))
      .map(({ Name, ID }) => [parseAppVolume(Name)?.name ?? Name, ID]),
  );

/** Stores the volumes of an app, and returns their IDs. */
async function saveApp(
  client: ApiClient,
  { namespace, app: name }: AppWithVolumes,
  { warn, signal }: AppsRun,
  restic: Pick<Restic, 'store'>,
): Promise<Record<string, string>> {
  let bytes = 0;
  let isStoring = false;
  async function* bounded(tar: Chunks): Chunks {
    try {
      for await (const chunk of tar) {
        bytes += chunk.length;
        if (bytes > MAX_GIB * 2 ** 30) throw new Error(`Its volumes have more than ${MAX_GIB} GiB.`);
        yield chunk;
      }
    } catch (error) {
      isStoring = false;
      throw error;
    }
  }
  try {
    const app = requireDeployed(await readAppState(client, { name, caller: 'command' }));
    const volumes = volumeIdsOf(app);
    requireSameVolumes(app, volumes, await readBackupRecord(client, name));
    await backUpVolumes(
      { client, signal, report: (event) => event.type === 'warning' && warn(`${namespace}/${name}: ${event.message}`) },
      app,
      async (volume, tar) => {
        isStoring = true;
        await restic.store(volumeFile({ namespace, app: name, volume }), bounded(tar));
        isStoring = false;
      },
    );
    return volumes;
  } catch (cause) {
    signal.throwIfAborted();
    throw isStoring ? cause : new AppFailure(errorMessage(cause), { cause });
  }
}

/** Refuses a replaced volume. It may be empty, and its backups would in time displace those that have the data. */
function requireSameVolumes(
  app: DeployedApp,
  now: Readonly<Record<string, string>>,
  record: BackupRecord | undefined,
): void {
  const [name] = Object.entries(record?.volumes ?? {}).find(([key, id]) => (now[key] ?? id) !== id) ?? [];
  if (name !== undefined)
    throw new Error(
      `The volume "${name}" was replaced, and may be empty. \`steppe app volume restore -replace -backup=latest ${name}\` brings its data back. To back it up as it is, run \`steppe job stop -purge -namespace=${app.namespace} ${backupRecordId(app.name)}\`.`,
    );
}
