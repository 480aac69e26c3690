// What `steppe backups` records about an app or the region. It is in the meta of a job that is never dispatched, because
// garbage collection leaves that alone, `app destroy` purges it, and whoever may see the app may read it.
import type { ApiClient, Job, JobInput } from '@steppe/api';
import { APP_META, partId } from '@steppe/domain/apps/internal';
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { oneLine } from '@steppe/values/internal';
import * as v from 'valibot';
import { readPart, registerPart } from '../apply/register-job.js';
import { readJob } from '../record/deployed-job.js';

const META = 'steppe_backup';
const MAX_FAILURE = 400;
/** An election or a slow start can delay a run. */
const SLACK_MS = 300_000;
const TIME = v.optional(v.pipe(v.number(), v.minValue(0), v.maxValue(1e14)));

/** Whoever may deploy an app can write its record. */
const RECORD = v.object({
  /** When the last good backup began. */
  goodMs: TIME,
  /** When the next result is expected; missing while backups are off. */
  dueMs: TIME,
  /** Why the last attempt has failed. It never has output of an app. */
  failure: v.optional(v.string()),
  /** Whether that is a failure of the whole run. */
  isShared: v.optional(v.boolean()),
  /** The IDs of the volumes whose data the backups continue, by name. */
  volumes: v.optional(v.record(v.string(), v.string())),
  /** Of the region: the start of the earliest run that may have left a lock in the repository. */
  lockedSinceMs: TIME,
  /** The host name of that run. */
  lockedBy: v.optional(v.string()),
});

export type BackupRecord = v.InferOutput<typeof RECORD>;

export interface BackupProblem {
  readonly cause: string;
  /** Whether the cause lies with the whole run, and not with the app. */
  readonly isShared: boolean;
}

export const backupRecordId = (app: string): string => partId(app, 'backup');

export const backupRecordOf = (job: Partial<Pick<Job, 'Meta'>> | undefined): BackupRecord | undefined =>
  tryDecodeJson(RECORD, job?.Meta?.[META] ?? '');

export const readBackupRecord = async (client: ApiClient, app: string): Promise<BackupRecord | undefined> =>
  backupRecordOf(await readJob(client, backupRecordId(app)));

/** @throws APP_REFUSED if another job has its name */
export async function updateBackupRecord(client: ApiClient, app: string, change: BackupRecord): Promise<void> {
  const id = backupRecordId(app);
  const record = { ...backupRecordOf(await readPart(client, id)), ...change };
  const task = { Name: 'none', Driver: 'node', Config: { isolation: 'sandbox', module: 'local/none.js' } };
  const job: JobInput = {
    ID: id,
    Name: id,
    Type: 'batch',
    Meta: {
      [APP_META.app]: app,
      [META]: JSON.stringify({ ...record, failure: record.failure?.slice(0, MAX_FAILURE) }),
    },
    ParameterizedJob: {},
    TaskGroups: [{ Name: 'record', Count: 0, Tasks: [task] }],
  };
  await registerPart(client, { id, job, variable: '' });
}

/** Lets the backups continue with a volume that has replaced another, because it has been restored. */
export async function acceptVolume(client: ApiClient, app: string, name: string): Promise<void> {
  const { [name]: earlier, ...volumes } = (await readBackupRecord(client, app))?.volumes ?? {};
  if (earlier !== undefined) await updateBackupRecord(client, app, { volumes });
}

/** `undefined` if the last backup was good and the next is not overdue, or if backups are off. */
export function judgeBackup(
  { dueMs, failure, isShared = false, lockedSinceMs }: BackupRecord,
  nowMs: number,
  slackMs = SLACK_MS,
): BackupProblem | undefined {
  if (dueMs === undefined) return undefined;
  if (failure !== undefined) return { cause: oneLine(failure.slice(0, MAX_FAILURE)), isShared };
  if (nowMs <= dueMs + slackMs) return undefined;
  const due = `${new Date(dueMs).toJSON().slice(0, 16)}Z`;
  const cause =
    lockedSinceMs === undefined ? `The backup that was due at ${due} is missing` : 'A run was killed before its end';
  return { cause, isShared: true };
}
