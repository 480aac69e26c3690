// This module stores the backup status of an app or of the region. The status is kept in the `meta` of a parameterized
// job that is never dispatched. Garbage collection leaves such a job alone, `app destroy` purges it, and every token
// that may see the app may read it.
import type { ApiClient, Job, JobInput } from '@steppe/api';
import { APP_META, partId } from '@steppe/domain/apps/internal';
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { oneLine } from '@steppe/values/internal';
import * as v from 'valibot';
import { readPart, registerPart } from '../apply/register-job.js';
import { readJob } from '../record/deployed-job.js';

const META = 'steppe_backup';
const MAX_FAILURE_LENGTH = 400;
/** A longer record is not from Steppe, and counts as none. */
const MAX_RECORD_LENGTH = 8_192;
/** The grace period before a backup counts as overdue. An election or a slow start can delay a run. */
const GRACE_MS = 300_000;
const TIME = v.optional(v.pipe(v.number(), v.minValue(0), v.maxValue(1e14)));

/** The record is untrusted input, because every token that may deploy an app can write it. */
const RECORD = v.object({
  /** When the last successful backup began. */
  goodMs: TIME,
  /** When the next result is due. It is missing while backups are disabled. */
  dueMs: TIME,
  /** Why the last attempt has failed. The text never quotes an app's output. */
  failure: v.optional(v.string()),
  /** The kind of that failure. Notifications report it instead of `failure`, which can quote restic. */
  failureKind: v.optional(v.string()),
  /** Whether the whole run has failed, and not only this app's backup. */
  isShared: v.optional(v.boolean()),
  /** The IDs of the volumes that the earlier backups were taken from, by name. */
  volumes: v.optional(v.record(v.string(), v.string())),
  /** When the data was last replaced by a restore, and with what. */
  restoredMs: TIME,
  restoredFrom: v.optional(v.pipe(v.string(), v.maxLength(MAX_FAILURE_LENGTH))),
  /** Only in the record of a volume that belongs to no app: which volume that is. */
  volume: v.optional(v.object({ name: v.string(), namespace: v.string(), nodeId: v.string() })),
  /** Only in the region's record: the part of the repository that was last read back without an error, and when. */
  checkedPart: v.optional(v.number()),
  checkedMs: TIME,
  /** Only in the region's record: the start of the earliest run that may have left a lock in the repository. */
  lockedSinceMs: TIME,
  /** The host name of that run. */
  lockedBy: v.optional(v.string()),
});

export type BackupRecord = v.InferOutput<typeof RECORD>;

export interface BackupProblem {
  /** `missed`, `killed`, or the kind of the recorded failure. Records of Steppe 0.6.0 have none. */
  readonly kind: string | undefined;
  readonly cause: string;
  /** Whether the whole run has failed, and not only this app's backup. */
  readonly isShared: boolean;
}

export const backupRecordId = (app: string): string => partId(app, 'backup');

export const backupRecordOf = (job: Partial<Pick<Job, 'Meta'>> | undefined): BackupRecord | undefined =>
  tryDecodeJson(RECORD, job?.Meta?.[META]?.slice(0, MAX_RECORD_LENGTH) ?? '');

export const readBackupRecord = async (client: ApiClient, app: string): Promise<BackupRecord | undefined> =>
  backupRecordOf(await readJob(client, backupRecordId(app)));

/**
 * Merges a change into the backup record of an app.
 * @throws APP_REFUSED if an unrelated job has the record's ID
 */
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
      [META]: JSON.stringify({ ...record, failure: record.failure?.slice(0, MAX_FAILURE_LENGTH) }),
    },
    ParameterizedJob: {},
    TaskGroups: [{ Name: 'record', Count: 0, Tasks: [task] }],
  };
  await registerPart(client, { id, job, variable: '' });
}

/**
 * Finds the problem in a backup record. There is none if backups are disabled, or if the last one has succeeded and the
 * next is not overdue.
 */
export function judgeBackup(
  { dueMs, failure, failureKind, isShared = false, lockedSinceMs }: BackupRecord,
  nowMs: number,
  graceMs = GRACE_MS,
): BackupProblem | undefined {
  if (dueMs === undefined) return undefined;
  if (failure !== undefined)
    return { kind: failureKind, cause: oneLine(failure.slice(0, MAX_FAILURE_LENGTH)), isShared };
  if (nowMs <= dueMs + graceMs) return undefined;
  const due = `${new Date(dueMs).toJSON().slice(0, 16)}Z`;
  return lockedSinceMs === undefined
    ? { kind: 'missed', cause: `The backup that was due at ${due} is missing`, isShared: true }
    : { kind: 'killed', cause: 'A run was killed before its end', isShared: true };
}
