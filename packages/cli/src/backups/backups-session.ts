// What the commands that change or show the backups share.
import type { ApiClient } from '@steppe/api';
import {
  judgeBackup,
  unlessWithoutAcl,
  updateBackupRecord,
  type BackupProblem,
  type BackupRecord,
} from '@steppe/apps/internal';
import { BACKUPS_JOB, carried, judgeRegion, listRecords, REGION_RECORD } from '@steppe/operations/backups/internal';
import { errorMessage, type FlagValues } from '@steppe/values';
import { warnTo } from '../app/event-printer.js';
import type { CliIo } from '../shared/cli-io.js';
import { createCommandClient, type CLIENT_FLAGS } from '../shared/command.js';

const TOKEN_NAME = 'The job of `steppe backups`';

export const NOT_ENABLED = 'Backups are off. `steppe backups enable REPOSITORY` turns them on.';

export interface BackupsSession {
  /** Sends its requests to the namespace of the backups. */
  readonly client: ApiClient;
  readonly clientFor: (namespace: string) => ApiClient;
  readonly io: CliIo;
  /** The accessor ID of the caller's token. */
  readonly caller: string;
}

export async function openSession(flags: FlagValues<typeof CLIENT_FLAGS>, io: CliIo): Promise<BackupsSession> {
  const clientFor = (namespace: string): ApiClient => createCommandClient({ flags: { ...flags, namespace }, io });
  const client = clientFor(BACKUPS_JOB.namespace);
  const token = await unlessWithoutAcl(client.get('/v1/acl/token/self'));
  if (token === undefined || token.AccessorID === 'acls-disabled')
    throw new Error('Scheduled backups need a region with ACLs, because servers hand out their keys only then.');
  if (token.Type !== 'management') throw new Error('This command needs a management token.');
  return { client, clientFor, io, caller: token.AccessorID };
}

/** It never expires, because it must work in a region that is restored from any backup. */
export async function createToken(client: ApiClient): Promise<{ readonly accessor: string; readonly secret: string }> {
  const { AccessorID, SecretID } = await client.put('/v1/acl/token', {}, { Name: TOKEN_NAME, Type: 'management' });
  return { accessor: AccessorID, secret: SecretID };
}

/** The accessor IDs of the job's tokens, with those that an interrupted `enable` has left. */
export const listTokens = async (client: ApiClient): Promise<readonly string[]> =>
  (await client.get('/v1/acl/tokens', {}))
    .filter(({ Name, Global }) => Name === TOKEN_NAME && !Global)
    .map(({ AccessorID }) => AccessorID);

export async function deleteTokens({ client, caller }: BackupsSession, kept?: string): Promise<void> {
  for (const id of await listTokens(client))
    if (id !== kept && id !== caller) await client.delete('/v1/acl/token/{id}', { id });
}

export async function stopRuns({ client }: BackupsSession): Promise<void> {
  for (const { ID: id } of (await listRecords(client)).runs) await client.delete('/v1/job/{id}', { id });
}

/** @param dueMs - `undefined` turns the records off */
export async function setDue({ client, clientFor, io }: BackupsSession, dueMs: number | undefined): Promise<void> {
  const records = await listRecords(client);
  const change = (problem: BackupProblem | undefined): BackupRecord =>
    dueMs === undefined ? { dueMs, failure: undefined } : { dueMs, ...carried(problem) };
  if (dueMs !== undefined || records.region !== undefined)
    await updateBackupRecord(client, REGION_RECORD, change(judgeRegion(records, Date.now())));
  for (const record of records.apps)
    await updateBackupRecord(clientFor(record.namespace), record.app, change(judgeBackup(record, Date.now()))).catch(
      (error: unknown) => warnTo(io)(`the record of ${record.namespace}/${record.app} stays: ${errorMessage(error)}`),
    );
}
