/**
 * Shared with Steppe's other packages. Not a public API.
 * @packageDocumentation
 */
export { carried, judgeRegion, listRecords, REGION_RECORD, type OwnedRecord } from './backup-records.js';
export {
  BACKUP_TASK,
  backupsJob,
  DEFAULTS,
  nextRunMs,
  readSettings,
  TRIAL_JOB,
  trialJob,
  type BackupSettings,
} from './backups-job.js';
export { listVolumes, type VolumeSurvey } from './covered-volumes.js';
export { readBackup, type BackupSummary } from './file/verify-backup.js';
export { writeBackup } from './file/write-backup.js';
export { backUpApps } from './job/back-up-apps.js';
export { BackupRun, type RunDeps } from './job/backup-run.js';
export { runBackupsTask } from './job/backups-task.js';
export type { Connect } from './job/find-server.js';
export {
  checkRepository,
  CLUSTER_FILE,
  parseVolumeFile,
  variablesIn,
  volumeFile,
  type Repository,
} from './repository.js';
export type { Chunks } from './restic-process.js';
export { describeUnreadable, Restic, type BackupListing, type StoredBackup } from './restic.js';
export { BACKUPS_JOB, readStoredSecrets, secretsOf, storeSecrets, type StoredSecrets } from './stored-secrets.js';
