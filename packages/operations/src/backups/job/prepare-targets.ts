import { backupRecordId, judgeBackup, readAppState, requireDeployed, updateBackupRecord } from '@steppe/apps/internal';
import { errorMessage } from '@steppe/values';
import { carryOver, findRecord, listRecords, type OwnedRecord } from '../backup-records.js';
import { surveyVolumes, type BackupTarget } from '../covered-volumes.js';
import { BACKUPS_JOB } from '../stored-secrets.js';
import type { RunDeps } from './run-deps.js';
import { volumeIdsOf } from './save-app.js';

/** A team cannot see whether a run is still working, so the backup of its app counts as missed after this time. */
const DUE_MS = 4 * 3_600_000;

/**
 * Updates the records of all apps and volumes at the start of a run, and deletes the obsolete ones. This precedes the
 * backup of the region, so that a restored region knows which volumes the backups of its apps came from.
 * @returns the targets, with the last run's failures at the end
 */
export async function prepareTargets(
  exclude: readonly string[],
  { local, warn }: Pick<RunDeps, 'local' | 'warn'>,
): Promise<readonly BackupTarget[]> {
  const client = local(BACKUPS_JOB.namespace);
  const records = await listRecords(client);
  const { targets } = await surveyVolumes(client, { exclude, recorded: records.apps });
  const recordOf = findRecord(records);

  const current = new Set(targets.map(({ record }) => recordOf(record)));
  for (const { namespace, app } of [...records.apps, ...records.volumes].filter((each) => !current.has(each)))
    await local(namespace)
      .delete('/v1/job/{id}', { id: backupRecordId(app), purge: true })
      .catch((error: unknown) => warn(`${namespace}/${app}: ${errorMessage(error)}`));

  // A warning is enough, because the backup of this target will meet the same error and record it.
  for (const target of targets)
    await markDue(local, target, recordOf(target.record)).catch((error: unknown) =>
      warn(`${target.label}: ${errorMessage(error)}`),
    );
  const hasFailed = ({ record }: BackupTarget): boolean => recordOf(record)?.failure !== undefined;
  return targets.toSorted((a, b) => Number(hasFailed(a)) - Number(hasFailed(b)));
}

async function markDue(local: RunDeps['local'], target: BackupTarget, record: OwnedRecord | undefined): Promise<void> {
  const client = local(target.record.namespace);
  const { app: name } = target.record;
  const due = { ...carryOver(record && judgeBackup(record, Date.now())), dueMs: Date.now() + DUE_MS };
  if ('volume' in target) {
    const { volume } = target;
    const { namespace, nodeId } = volume;
    return updateBackupRecord(client, name, { ...due, volume: { name: volume.name, namespace, nodeId } });
  }
  const app = requireDeployed(await readAppState(client, { name, caller: 'command' }));
  // The recorded IDs take precedence, so that the backup notices a volume that has been replaced.
  await updateBackupRecord(client, name, { ...due, volumes: { ...volumeIdsOf(app), ...record?.volumes } });
}
