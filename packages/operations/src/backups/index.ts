/**
 * Shared with Steppe's other packages. Not a public API.
 * @packageDocumentation
 */
export { listOwnRecords, listRecords, REGION_RECORD } from './backup-records.js';
export {
  BACKUP_TASK,
  backupsJob,
  DEFAULT_SETTINGS,
  nextRunMs,
  readSettings,
  TRIAL_JOB,
  trialJob,
  type BackupSettings,
} from './backups-job.js';
export { readBackupsStatus, type BackupResult, type BackupsStatus } from './backups-status.js';
export { chooseBackup } from './choose-backup.js';
export { chooseNode } from './choose-node.js';
export { readBackup, type BackupSummary } from './file/verify-backup.js';
export { writeBackup } from './file/write-backup.js';
export type { InstallSession } from '../install-session.js';
export { installBackups, renewBackups } from './install-backups.js';
export { createJobToken, deleteJobTokens, listJobTokens } from './job-tokens.js';
export { BackupRun } from './job/backup-run.js';
export { runBackupsTask } from './job/backups-task.js';
export type { Connect } from './job/find-server.js';
export type { RunDeps } from './job/run-deps.js';
export { disableBackups, setDueTime, stopRuns, type OperatorSession } from './manage-backups.js';
export {
  checkRepository,
  CLUSTER_FILE,
  contentOf,
  describeFile,
  parseHostVolumeFile,
  parseVolumeFile,
  TRAEFIK_FILE,
  variablesIn,
  volumeFile,
  type Repository,
} from './repository.js';
export type { Chunks } from './restic-process.js';
export { describeUnreadable, Restic, type BackupListing, type StoredBackup } from './restic.js';
export { BACKUPS_JOB, readStoredSecrets, secretsVariable, storeSecrets, type StoredSecrets } from './stored-secrets.js';
export { findTraefikPath, readTraefik } from './traefik-copy.js';
export { awaitService, awaitUser } from '../volumes/await-users.js';
export { findRoom, takesWork, type Demand } from '../volumes/find-room.js';
export { moveVolumes, type Move } from '../volumes/move-volumes.js';
export {
  applyRestores,
  nameBackup,
  planRestore,
  type PlannedRestore,
  type WantedVolume,
} from '../volumes/restore-backups.js';
export type { TransferSession } from '../volumes/transfer-session.js';
export { cancelHold, listWantedVolumes, type JobName } from '../volumes/volumes-of-job.js';
export { planMoves, readNodeWork, successorOf, type NodeWork } from '../volumes/volumes-of-node.js';
