import type { ApiClient } from '@steppe/api';
import { judgeBackup, type BackupProblem } from '@steppe/apps/internal';
import { judgeRegion, listRecords, type OwnedRecord } from './backup-records.js';
import { nextRunMs, readSettings } from './backups-job.js';
import { listVolumes, type VolumeSurvey } from './covered-volumes.js';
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
  readonly OtherVolumes: VolumeSurvey['others'];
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
  const [records, volumes, secrets] = await Promise.all([
    listRecords(client),
    listVolumes(client),
    readStoredSecrets(client),
  ]);
  const nowMs = Date.now();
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
    Apps: volumes.apps.map(({ namespace, app }) => {
      const record = records.apps.find((each) => each.namespace === namespace && each.app === app);
      return { Namespace: namespace, Name: app, ...resultOf(record, record && judgeBackup(record, nowMs)) };
    }),
    OtherVolumes: volumes.others,
  };
}
