import { createClient } from '@steppe/api/node';
import type { Environment } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { TRIAL_JOB } from '../backups-job.js';
import { Restic } from '../restic.js';
import { readStoredSecrets } from '../stored-secrets.js';
import { BackupRun } from './backup-run.js';
import { findServer, type Connect } from './find-server.js';
import { listLocks } from './stale-locks.js';

interface BackupsTask {
  /** The name of the job, which for a periodic launch is that of its parent. */
  readonly job: string | undefined;
  readonly environment: Environment;
  readonly log: (text: string) => void;
  readonly warn: (text: string) => void;
  readonly signal: AbortSignal;
}

/** Makes one backup, or in the trial job only tries the repository. Resolves to whether that has succeeded. */
export async function runBackupsTask({ job, environment, log, warn, signal }: BackupsTask): Promise<boolean> {
  const { NOMAD_UNIX_ADDR: address, NOMAD_JOB_ID: jobId = '', NOMAD_TASK_DIR: directory = '' } = environment;
  const secrets = await readStoredSecrets(createClient({ address }), job);
  if (secrets === undefined) throw new Error('Its secrets are missing. Repeat `steppe backups enable REPOSITORY`.');
  const { repository, token } = secrets;
  const local: Connect = (namespace) => createClient({ address, namespace, token: token.secret }, {});
  const connect = (): Promise<Connect> => findServer(local(''), secrets, signal);
  // The ID of the region survives a restore, and tells its snapshots from those of another in the same repository.
  const { RegionID: host } = await local('').get('/v1/join/status/{id}', { id: 'none' });
  const options = { environment, host };
  if (job !== TRIAL_JOB) {
    // Each process of restic derives the key again, which takes half a second, so the repository is opened only once.
    let opened: Restic | undefined;
    const open = async (limit: AbortSignal, readsBack = false): Promise<Restic> =>
      (opened ??= await Restic.open(repository, { ...options, signal: limit })).with({ signal: limit, readsBack });
    const file = join(directory, 'region.backup');
    return new BackupRun({
      local,
      connect,
      open,
      passphrase: repository.passphrase,
      jobId,
      file,
      log,
      warn,
      signal,
    }).run();
  }
  await (await connect())('').post('/v1/operator/backup/keys');
  const restic = await Restic.open(repository, { ...options, signal, creates: true });
  // Taking a lock and releasing it shows that the credentials may write and delete.
  const startMs = Date.now();
  await restic.run(['cat', 'config']).catch(async (cause: unknown) => {
    if (!(await listLocks(restic)).some(({ exclusive }) => exclusive))
      throw new Error(`The credentials cannot write to the repository: ${errorMessage(cause)}`, { cause });
  });
  // Since 0.17, restic succeeds even if it cannot delete its lock.
  if (
    (await listLocks(restic)).some(
      (lock) =>
        lock.hostname === hostname() &&
        Date.parse(lock.time) >= startMs &&
        !lock.exclusive &&
        lock.uid === process.getuid?.(),
    )
  )
    throw new Error('The credentials cannot delete from the repository, which restic needs for its locks');
  return true;
}
