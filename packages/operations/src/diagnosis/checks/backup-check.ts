import { judgeBackup, type BackupProblem } from '@steppe/apps/internal';
import { shellWord } from '@steppe/command-line';
import { formatSpan } from '@steppe/command-line/internal';
import { shorten } from '@steppe/values';
import { judgeRegion, type BackupRecords, type OwnedRecord } from '../../backups/backup-records.js';
import { summarizeProblem } from '../../backups/failures.js';
import { valueOf } from '../facts/fact.js';
import { BACKUPS, namespacedSubject } from '../subject.js';
import { given, type Check, type Facts, type Finding } from './check.js';

const RUN_REMEDY =
  'Remove the cause; `steppe job status -namespace=steppe.backups backups` shows the runs. `steppe backups enable` tries the repository, replaces a lost node, and takes another as -node. Then run `steppe backups run`.';
const APP_REMEDY =
  'Remove the cause, and run `steppe backups run`. If it is the "backup" command, `steppe app volume save -namespace=NAMESPACE -name=APP VOLUME FILE` shows its output.';

const VOLUME_REMEDY =
  'Remove the cause, and run `steppe backups run`. To go without its backups, pass -exclude to `steppe backups enable`.';
const CORRUPTION_REMEDY =
  'New backups are read back, and are good. Find out why the storage loses data. Then run `restic repair snapshots --forget` with restic 0.16 or newer, which gives up the affected backups, or name a new repository with `steppe backups enable`.';

const ageOf = (record: OwnedRecord | undefined, nowMs: number): string =>
  record?.goodMs === undefined ? 'none' : `${formatSpan(nowMs - record.goodMs)} old`;

const causesOf = (problem: BackupProblem): Pick<Finding, 'kind' | 'cause' | 'causeWithOutput'> => ({
  kind: problem.kind,
  cause: summarizeProblem(problem),
  causeWithOutput: problem.cause,
});

function findingsOf(records: BackupRecords, nowMs: number): readonly Finding[] {
  const runProblem = judgeRegion(records, nowMs);
  const appFindings = [...records.apps, ...records.volumes].flatMap((record): Finding[] => {
    const problem = judgeBackup(record, nowMs);
    // A failure of the whole run is reported once, and not for every app.
    if (problem === undefined || (problem.isShared && runProblem !== undefined)) return [];
    const { volume } = record;
    const subject = volume
      ? namespacedSubject('volume', volume.namespace || `the node ${volume.nodeId.slice(0, 8)}`, volume.name)
      : namespacedSubject('app', record.namespace, record.app);
    const values = { NAMESPACE: shellWord(record.namespace), APP: shellWord(record.app) };
    return [
      {
        severity: 'warning',
        subject,
        ...causesOf(problem),
        remedy: problem.isShared ? RUN_REMEDY : volume ? VOLUME_REMEDY : APP_REMEDY,
        values,
      },
    ];
  });
  if (runProblem === undefined) return appFindings;
  const verdict: Pick<Finding, 'severity' | 'remedy'> =
    runProblem.kind === 'corrupt'
      ? { severity: 'critical', remedy: CORRUPTION_REMEDY }
      : { severity: 'warning', remedy: RUN_REMEDY };
  return [{ ...verdict, subject: BACKUPS, ...causesOf(runProblem) }, ...appFindings];
}

const areEnabled = ({ region, apps }: BackupRecords): boolean =>
  [region, ...apps].some((each) => each?.dueMs !== undefined);

export const BACKUP_CHECK: Check = {
  id: 'jobs.backups',
  // If no job can be read, the other checks of jobs say so.
  applies: ({ region: { backups, jobs } }) =>
    backups !== undefined && ('missing' in backups ? 'value' in jobs : areEnabled(backups.value)),
  judge: ({ region: { backups }, nowMs }) => (backups ? given(backups, (records) => findingsOf(records, nowMs)) : []),
};

/** Reports the age of the last good backup of the region, and of the app whose last good backup is the oldest. */
export function backupNotes({ region, nowMs }: Facts): readonly string[] {
  const records = region.backups && valueOf(region.backups);
  if (records === undefined || !areEnabled(records)) return [];
  const [oldest, ...others] = records.apps.toSorted((a, b) => (a.goodMs ?? 0) - (b.goodMs ?? 0));
  const among = others.length === 0 ? '' : `, the oldest of ${others.length + 1} apps`;
  return [
    ...(records.region ? [`Last good backup of the region: ${ageOf(records.region, nowMs)}.`] : []),
    ...(oldest
      ? [`Last good backup of the app ${shorten(oldest.app)} in ${oldest.namespace}${among}: ${ageOf(oldest, nowMs)}.`]
      : []),
  ];
}
