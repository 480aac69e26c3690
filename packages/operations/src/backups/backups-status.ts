import type { ApiClient } from '@steppe/api';
import { judgeBackup, type BackupProblem } from '@steppe/apps/internal';
import { findRecord, judgeRegion, listRecords, type OwnedRecord } from './backup-records.js';
import { nextRunMs, readSettings } from './backups-job.js';
import { surveyVolumes, type BackupTarget, type VolumeSurvey } from './covered-volumes.js';
import { readStoredSecrets } from './stored-secrets.js';

export interface BackupResult {
  readonly LastBackup: string | null;
  /** The cause of the current problem, or an empty string. */
  readonly Problem: string;
}

/** The documented output of `steppe backups status -json`. */
export interface BackupsStatus {
  readonly Enabled: true;
  readonly Repository: string;
  readonly At: string;
  readonly TimeZone: string;
  readonly Keep: Readonly<Record<'Daily' | 'Weekly' | 'Monthly', number>>;
  readonly NodeID: string;
  readonly MemoryMB: number;
  readonly Running: boolean;
  readonly NextRun: string | null;
  readonly Region: BackupResult;
  readonly Apps: readonly (BackupResult & { readonly Namespace: string; readonly Name: string })[];
  /** The volumes that belong to no app. */
  readonly Volumes: readonly (BackupResult & Readonly<Record<'Namespace' | 'Name' | 'NodeID', string>>)[];
  /** The volumes that are not backed up. */
  readonly OtherVolumes: VolumeSurvey['leftOut'];
  readonly Exclude: readonly string[];
  /** When a part of the repository was last read back without an error. */
  readonly LastCheck: string | null;
}

const timeOf = (ms: number | undefined): string | null => (ms === undefined ? null : new Date(ms).toJSON());

const resultOf = (record: OwnedRecord | undefined, problem: BackupProblem | undefined): BackupResult => ({
  LastBackup: timeOf(record?.goodMs),
  Problem: problem?.cause ?? '',
});

/** Resolves to `undefined` while backups are off. */
export async function readBackupsStatus(client: ApiClient): Promise<BackupsStatus | undefined> {
  const settings = await readSettings(client);
  if (settings === undefined) return undefined;
  const [records, csi, secrets] = await Promise.all([
    listRecords(client),
    client.get('/v1/volumes?type=csi', { namespace: '*' }),
    readStoredSecrets(client),
  ]);
  const { exclude = [] } = settings;
  const { targets, leftOut } = await surveyVolumes(client, { exclude, recorded: records.apps });
  const [nowMs, recordOf] = [Date.now(), findRecord(records)];
  const judge = (target: BackupTarget): BackupResult => {
    const record = recordOf(target.record);
    return resultOf(record, record && judgeBackup(record, nowMs));
  };
  return {
    Enabled: true,
    Repository: secrets?.repository.url ?? '',
    At: settings.at,
    TimeZone: settings.timeZone,
    Keep: { Daily: settings.keepDaily, Weekly: settings.keepWeekly, Monthly: settings.keepMonthly },
    NodeID: settings.nodeId,
    MemoryMB: settings.memory,
    Running: records.runs.some(({ Status }) => Status === 'running'),
    NextRun: timeOf(nextRunMs(settings)),
    Region: resultOf(records.region, judgeRegion(records, nowMs)),
    Apps: targets.flatMap((each) =>
      'app' in each ? { Namespace: each.namespace, Name: each.app, ...judge(each) } : [],
    ),
    Volumes: targets.flatMap((each) =>
      'volume' in each
        ? { Namespace: each.namespace, Name: each.volume.name, NodeID: each.volume.nodeId, ...judge(each) }
        : [],
    ),
    OtherVolumes: [
      ...leftOut,
      ...(csi ?? []).map(({ ID, Namespace }) => ({ Name: ID, Namespace, NodeID: '', Reason: 'it is a CSI volume' })),
    ],
    Exclude: exclude,
    LastCheck: timeOf(records.region?.checkedMs),
  };
}
