// Reads the backup records of all namespaces from a single list of jobs.
import type { ApiClient, JobListStub } from '@steppe/api';
import {
  backupRecordId,
  backupRecordOf,
  judgeBackup,
  type BackupProblem,
  type BackupRecord,
} from '@steppe/apps/internal';
import { splitJobId } from '@steppe/domain/apps/internal';
import { FAILURES } from './failures.js';
import { BACKUPS_JOB } from './stored-secrets.js';

/** The region's record is stored as if it belonged to an app with this name. */
export const REGION_RECORD = 'region';
/** A launch may be this late without being missed, which outlasts an election. */
const LAUNCH_SLACK_MS = 60_000;

export interface OwnedRecord extends BackupRecord {
  readonly namespace: string;
  readonly app: string;
}

export interface BackupRecords {
  /** The region has no record if backups were never enabled, or if the token may not read it. */
  readonly region: OwnedRecord | undefined;
  readonly apps: readonly OwnedRecord[];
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
    region: all.find((each) => each.namespace === namespace),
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

export const listRecords = async (client: ApiClient): Promise<BackupRecords> =>
  recordsIn(await client.get('/v1/jobs', RECORDS_QUERY));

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
