import { raceDeadline, retry } from '@steppe/runtime/internal';
import { createReadStream, rmSync } from 'node:fs';
import type { BackupSummary } from '../file/verify-backup.js';
import { writeBackup } from '../file/write-backup.js';
import { CLUSTER_FILE } from '../repository.js';
import { BACKUPS_JOB } from '../stored-secrets.js';
import { RETRY, type RunDeps } from './run-deps.js';

const TIMEOUT_MS = 2 * 3_600_000;

/** Writes and verifies a backup of the region, stores it in the repository, and tells the servers about it. */
export async function backUpRegion({
  local,
  connect,
  open,
  passphrase,
  file,
  signal,
}: RunDeps): Promise<BackupSummary> {
  const attempt = async (limit: AbortSignal): Promise<BackupSummary> => {
    const server = await connect();
    const summary = await writeBackup(file, passphrase, { connect: () => server(''), region: '' });
    const restic = await open(limit);
    await restic.store(CLUSTER_FILE, createReadStream(file));
    await local(BACKUPS_JOB.namespace).put('/v1/operator/backup/verified', { created: summary.createdMs });
    return summary;
  };
  try {
    return await raceDeadline({ clock: RETRY.clock, timeoutMs: TIMEOUT_MS, signals: [signal] }, (limit) =>
      retry({ ...RETRY, maxAttempts: 2, signal: limit }, () => attempt(limit)),
    );
  } finally {
    rmSync(file, { force: true });
  }
}
