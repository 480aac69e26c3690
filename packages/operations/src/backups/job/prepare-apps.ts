import type { ApiClient } from '@steppe/api';
import { backupRecordId, judgeBackup, readAppState, requireDeployed, updateBackupRecord } from '@steppe/apps/internal';
import { errorMessage } from '@steppe/values';
import { roundRobin } from '../../round-robin.js';
import { carryOver, type OwnedRecord } from '../backup-records.js';
import { listAppsWithVolumes, type AppWithVolumes } from '../covered-volumes.js';
import { BACKUPS_JOB } from '../stored-secrets.js';
import { volumeIdsOf } from './back-up-apps.js';
import type { RunDeps } from './run-deps.js';

/** A team cannot see whether a run is still working, so the backup of its app counts as missed after this time. */
const APP_DUE_MS = 4 * 3_600_000;

/**
 * Updates the records of all apps at the start of a run, and deletes those of apps without volumes. This precedes the
 * backup of the region, so that a restored region knows which volumes the backups of its apps came from.
 * @returns the apps in the order of their backups: round-robin by namespace, and the last run's failures at the end
 */
export async function prepareApps(
  records: readonly OwnedRecord[],
  { local, warn }: Pick<RunDeps, 'local' | 'warn'>,
): Promise<readonly AppWithVolumes[]> {
  const apps = await listAppsWithVolumes(local(BACKUPS_JOB.namespace));
  const recordOf = (app: AppWithVolumes): OwnedRecord | undefined => records.find((record) => belongsTo(record, app));

  const obsolete = records.filter((record) => !apps.some((app) => belongsTo(record, app)));
  for (const { namespace, app } of obsolete)
    await local(namespace).delete('/v1/job/{id}', { id: backupRecordId(app), purge: true });

  for (const target of apps) {
    const { namespace, app } = target;
    // A warning is enough, because the backup of this app will meet the same error and record it.
    await markDue(local(namespace), app, recordOf(target)).catch((error: unknown) =>
      warn(`${namespace}/${app}: ${errorMessage(error)}`),
    );
  }

  const hasFailed = (app: AppWithVolumes): boolean => recordOf(app)?.failure !== undefined;
  return roundRobin(
    [...apps.filter((app) => !hasFailed(app)), ...apps.filter(hasFailed)],
    ({ namespace }) => namespace,
  );
}

const belongsTo = (record: OwnedRecord, { namespace, app }: AppWithVolumes): boolean =>
  record.namespace === namespace && record.app === app;

async function markDue(client: ApiClient, name: string, record: OwnedRecord | undefined): Promise<void> {
  const app = requireDeployed(await readAppState(client, { name, caller: 'command' }));
  await updateBackupRecord(client, name, {
    ...carryOver(record && judgeBackup(record, Date.now())),
    // The recorded IDs take precedence, so that the backup notices a volume that has been replaced.
    volumes: { ...volumeIdsOf(app), ...record?.volumes },
    dueMs: Date.now() + APP_DUE_MS,
  });
}
