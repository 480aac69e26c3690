// The changes that an operator makes to the schedule of the backups.
import type { ApiClient } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { judgeBackup, updateBackupRecord, type BackupProblem, type BackupRecord } from '@steppe/apps/internal';
import { errorMessage } from '@steppe/values';
import { carryOver, judgeRegion, listOwnRecords, listRecords, REGION_RECORD } from './backup-records.js';
import { TRIAL_JOB } from './backups-job.js';
import { deleteJobTokens, listJobTokens } from './job-tokens.js';
import { BACKUPS_JOB, secretsVariable } from './stored-secrets.js';

/** The connection of an operator who has a management token. */
export interface OperatorSession {
  /** This client sends its requests to the namespace of the backups. */
  readonly client: ApiClient;
  readonly clientFor: (namespace: string) => ApiClient;
  /** The accessor ID of the operator's token. */
  readonly caller: string;
  readonly warn: (text: string) => void;
}

/** Deletes the jobs, the tokens and the secrets of the backups. The repository is not touched. */
export async function disableBackups(session: OperatorSession): Promise<void> {
  const { client, caller } = session;
  // A restore hands the job's token to the operator if all other management tokens expire.
  if ((await listJobTokens(client)).includes(caller))
    throw new Error('This would delete your token. Use another, from `steppe acl token create -type=management`.');
  const jobs = [BACKUPS_JOB.id, TRIAL_JOB];
  for (const id of jobs) await unlessMissing(client.delete('/v1/job/{id}', { id, purge: true }));
  await stopRuns(client);
  // The token is deleted before the records change, so that a run which is still stopping cannot overwrite them.
  await deleteJobTokens(client, [caller]);
  for (const id of jobs) await unlessMissing(client.delete('/v1/var/{path}', secretsVariable(id)));
  await setDueTime(session, undefined);
}

export async function stopRuns(client: ApiClient): Promise<void> {
  for (const { ID: id } of (await listOwnRecords(client)).runs) await client.delete('/v1/job/{id}', { id });
}

/** Records when the next backup of the region, each app and each volume is due. `undefined` means that backups are off. */
export async function setDueTime(
  { client, clientFor, warn }: OperatorSession,
  dueMs: number | undefined,
): Promise<void> {
  const records = await listRecords(client);
  const change = (problem: BackupProblem | undefined): BackupRecord =>
    dueMs === undefined ? { dueMs, failure: undefined } : { dueMs, ...carryOver(problem) };
  if (dueMs !== undefined || records.region !== undefined)
    await updateBackupRecord(client, REGION_RECORD, change(judgeRegion(records, Date.now())));
  for (const record of [...records.apps, ...records.volumes]) {
    const { namespace, app } = record;
    await updateBackupRecord(clientFor(namespace), app, change(judgeBackup(record, Date.now()))).catch(
      (error: unknown) => warn(`the record of ${namespace}/${app} stays: ${errorMessage(error)}`),
    );
  }
}
