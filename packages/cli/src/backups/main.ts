// The program that `steppe backups enable` uploads. Its argument is the name of its job. Exit code 2 if it has printed a failure.
import { createClient } from '@steppe/api/node';
import { errorMessage } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { join } from 'node:path';
import { TRIAL_JOB } from './backups-job.js';
import { BackupRun } from './job/backup-run.js';
import { findServer, type Connect } from './job/find-server.js';
import { listLocks } from './job/stale-locks.js';
import { Restic } from './restic.js';
import { readStoredSecrets } from './stored-secrets.js';

const { NOMAD_UNIX_ADDR: address, NOMAD_JOB_ID: jobId = '', NOMAD_TASK_DIR: directory = '' } = process.env;
const say = (text: string): void => void process.stdout.write(`${text}\n`);
const warn = (text: string): void => void process.stderr.write(`${oneLine(text)}\n`);

async function main(job: string | undefined, signal: AbortSignal): Promise<boolean> {
  const secrets = await readStoredSecrets(createClient({ address }), job);
  if (secrets === undefined) throw new Error('Its secrets are missing. Repeat `steppe backups enable REPOSITORY`.');
  const { repository, token } = secrets;
  const local: Connect = (namespace) => createClient({ address, namespace, token: token.secret }, {});
  const connect = (): Promise<Connect> => findServer(local(''), secrets, signal);
  // The ID of the region survives a restore, and tells its snapshots from those of another in the same repository.
  const { RegionID: host } = await local('').get('/v1/join/status/{id}', { id: 'none' });
  const options = { environment: process.env, host };
  if (job !== TRIAL_JOB) {
    const open = (limit: AbortSignal): Promise<Restic> => Restic.open(repository, { ...options, signal: limit });
    const file = join(directory, 'region.backup');
    return new BackupRun({
      local,
      connect,
      open,
      passphrase: repository.passphrase,
      jobId,
      file,
      say,
      warn,
      signal,
    }).run();
  }
  await (await connect())('').post('/v1/operator/backup/keys');
  const restic = await Restic.open(repository, { ...options, signal, creates: true });
  // Taking a lock and releasing it shows that the credentials may write and delete.
  await restic.run(['cat', 'config']).catch(async (cause: unknown) => {
    if (!(await listLocks(restic)).some(({ exclusive }) => exclusive))
      throw new Error(`The credentials cannot write to the repository: ${errorMessage(cause)}`, { cause });
  });
  return true;
}

const stopping = new AbortController();
for (const name of ['SIGINT', 'SIGTERM']) process.on(name, () => stopping.abort(new Error('The run was interrupted.')));
void main(process.argv[2], stopping.signal)
  .catch((error: unknown) => say(oneLine(errorMessage(error))))
  .then((isGood) => process.stdout.write('', () => process.exit(isGood === true ? 0 : 2)));
