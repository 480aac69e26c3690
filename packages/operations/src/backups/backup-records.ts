// Reads the backup records of the region, of apps, and of the volumes that belong to no app.
import type { ApiClient, JobListStub } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import {
  backupRecordId,
  backupRecordOf,
  judgeBackup,
  type BackupProblem,
  type BackupRecord,
  type KnownVolume,
} from '@steppe/apps/internal';
import { splitJobId } from '@steppe/domain/apps/internal';
import { createHash } from 'node:crypto';
import { FAILURES } from './failures.js';
import { BACKUPS_JOB } from './stored-secrets.js';

/** The region's record is stored as if it belonged to an app with this name. */
export const REGION_RECORD = 'region';
/** A launch may be this late without being missed, which outlasts an election. */
const LAUNCH_SLACK_MS = 60_000;

/** The record of a volume is stored in the namespace of the backups, as if it belonged to an app with this name. */
export const volumeRecordName = ({ namespace, name, origin }: KnownVolume): string =>
  `volume-${createHash('sha256')
    .update(JSON.stringify([namespace, name, origin]))
    .digest('hex')
    .slice(0, 16)}`;

export interface RecordKey {
  readonly namespace: string;
  readonly app: string;
}

export interface OwnedRecord extends BackupRecord, RecordKey {}

export interface BackupRecords {
  /** The region has no record if backups were never enabled, or if the token may not read it. */
  readonly region: OwnedRecord | undefined;
  readonly apps: readonly OwnedRecord[];
  readonly volumes: readonly OwnedRecord[];
  /** The runs that have not ended, oldest first. */
  readonly runs: readonly JobListStub[];
}

export function recordsIn(jobs: readonly JobListStub[]): BackupRecords {
  const all = jobs.flatMap((job): OwnedRecord[] => {
    const { app } = splitJobId(job.ID);
    const record = job.ID === backupRecordId(app) ? backupRecordOf(job) : undefined;
    return record === undefined ? [] : [{ ...record, namespace: job.Namespace, app }];
  });
  const { namespace, id } = BACKUPS_JOB;
  return {
    region: all.find((each) => each.namespace === namespace && each.app === REGION_RECORD),
    volumes: all.filter((each) => each.namespace === namespace && each.volume !== undefined),
    apps: all.filter((each) => each.namespace !== namespace),
    runs: jobs
      .filter(({ Namespace, ParentID, Status }) => Namespace === namespace && ParentID === id && Status !== 'dead')
      .toSorted((a, b) => a.CreateIndex - b.CreateIndex),
  };
}

export const RECORDS_QUERY = {
  namespace: '*',
  meta: true,
  filter: `ID matches "${backupRecordId('')}$" or ParentID == "${BACKUPS_JOB.id}"`,
};

/** Reads the records and the runs in the namespace of the backups, which only operators can write. */
export const listOwnRecords = async (client: ApiClient): Promise<BackupRecords> =>
  recordsIn(await client.get('/v1/jobs', { ...RECORDS_QUERY, namespace: BACKUPS_JOB.namespace }));

/** The records of apps are read one at a time, because a team can give its jobs any amount of `meta`. */
export async function listRecords(client: ApiClient): Promise<BackupRecords> {
  const apps: OwnedRecord[] = [];
  for (const { Namespace: namespace, ID } of await client.get('/v1/jobs', {
    ...RECORDS_QUERY,
    meta: false,
    brief: true,
  })) {
    const { app } = splitJobId(ID);
    if (namespace === BACKUPS_JOB.namespace || ID !== backupRecordId(app)) continue;
    const record = backupRecordOf(await unlessMissing(client.get('/v1/job/{id}', { namespace, id: ID })));
    if (record !== undefined) apps.push({ ...record, namespace, app });
  }
  return { ...(await listOwnRecords(client)), apps };
}

/** Returns a function that finds the record of an app or a volume. */
export function findRecord({ apps, volumes }: BackupRecords): (key: RecordKey) => OwnedRecord | undefined {
  const all = new Map([...apps, ...volumes].map((each) => [`${each.namespace}/${each.app}`, each]));
  return ({ namespace, app }) => all.get(`${namespace}/${app}`);
}

/** A run that has started without recording its end is not merely late, so it gets no slack. */
const slackOf = ({ lockedSinceMs }: BackupRecord): number => (lockedSinceMs === undefined ? LAUNCH_SLACK_MS : 0);

/** A run makes its result due when it begins. If it is killed, that shows as soon as it no longer runs. */
export function judgeRegion({ region, runs }: BackupRecords, nowMs: number): BackupProblem | undefined {
  const isRunning = runs.some(({ Status }) => Status === 'running');
  const problem = region && judgeBackup(region, nowMs, isRunning ? Infinity : slackOf(region));
  const isBlocked = problem !== undefined && runs.length > 0 && !isRunning;
  return isBlocked ? { ...problem, kind: 'unplaced', cause: FAILURES.unplaced } : problem;
}

/** Turns a problem into a recorded failure, so that it survives a new due time and lasts until the next good backup. */
export const carryOver = (problem: BackupProblem | undefined): BackupRecord =>
  problem === undefined ? {} : { failure: problem.cause, failureKind: problem.kind, isShared: problem.isShared };
