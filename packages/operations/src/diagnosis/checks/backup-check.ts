import { judgeBackup } from '@steppe/apps/internal';
import { shellWord } from '@steppe/command-line';
import { formatSpan } from '@steppe/command-line/internal';
import { shorten } from '@steppe/values';
import { judgeRegion, type BackupRecords, type OwnedRecord } from '../../backups/backup-records.js';
import { valueOf } from '../facts/fact.js';
import { given, type Check, type Facts, type Finding } from './check.js';

const OF_THE_RUN =
  'Remove the cause; `steppe job status -namespace=steppe.backups backups` shows the runs. `steppe backups enable` tries the repository, replaces a lost node, and takes another as -node. Then run `steppe backups run`.';
const OF_THE_APP =
  'Remove the cause, and run `steppe backups run`. If it is the "backup" command, `steppe app volume save -namespace=NAMESPACE -name=APP VOLUME FILE` shows its output.';

const ageOf = (record: OwnedRecord | undefined, nowMs: number): string =>
  record?.goodMs === undefined ? 'none' : `${formatSpan(nowMs - record.goodMs)} old`;

function findingsOf(records: BackupRecords, nowMs: number): readonly Finding[] {
  const whole = judgeRegion(records, nowMs);
  const ofApps = records.apps.flatMap((record): Finding[] => {
    const problem = judgeBackup(record, nowMs);
    // What has hit the whole run is one finding.
    if (problem === undefined || (problem.isShared && whole !== undefined)) return [];
    const subject = `app ${shorten(record.app)} in ${record.namespace}`;
    const values = { NAMESPACE: shellWord(record.namespace), APP: shellWord(record.app) };
    return [
      {
        severity: 'warning',
        subject,
        cause: problem.cause,
        remedy: problem.isShared ? OF_THE_RUN : OF_THE_APP,
        values,
      },
    ];
  });
  return whole === undefined
    ? ofApps
    : [{ severity: 'warning', subject: 'the backups', cause: whole.cause, remedy: OF_THE_RUN }, ...ofApps];
}

const areOn = ({ region, apps }: BackupRecords): boolean => [region, ...apps].some((each) => each?.dueMs !== undefined);

export const BACKUP_CHECK: Check = {
  id: 'jobs.backups',
  // If no job can be read, the other checks of jobs say so.
  applies: ({ region: { backups, jobs } }) =>
    backups !== undefined && ('missing' in backups ? 'value' in jobs : areOn(backups.value)),
  judge: ({ region: { backups }, nowMs }) => (backups ? given(backups, (records) => findingsOf(records, nowMs)) : []),
};

/** The age of the last good backups. Of the apps, only the oldest is named. */
export function backupNotes({ region, nowMs }: Facts): readonly string[] {
  const records = region.backups && valueOf(region.backups);
  if (records === undefined || !areOn(records)) return [];
  const [oldest, ...others] = records.apps.toSorted((a, b) => (a.goodMs ?? 0) - (b.goodMs ?? 0));
  const among = others.length === 0 ? '' : `, the oldest of ${others.length + 1} apps`;
  return [
    ...(records.region ? [`Last good backup of the region: ${ageOf(records.region, nowMs)}.`] : []),
    ...(oldest
      ? [`Last good backup of the app ${shorten(oldest.app)} in ${oldest.namespace}${among}: ${ageOf(oldest, nowMs)}.`]
      : []),
  ];
}
