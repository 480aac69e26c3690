import { statusOf, unlessMissing } from '@steppe/api/internal';
import {
  ensureNamespace,
  registerJob,
  requireRoom,
  runsProgram,
  runTrial,
  sendProgram,
  withSource,
  type listProgram,
} from '@steppe/apps/internal';
import { oneLine } from '@steppe/values/internal';
import type { InstallSession } from '../install-session.js';
import { backupsJob, readSettings, TRIAL_JOB, trialJob, type BackupSettings } from './backups-job.js';
import { createJobToken, deleteJobTokens, listJobTokens } from './job-tokens.js';
import { stopRuns } from './manage-backups.js';
import type { Repository } from './repository.js';
import { BACKUPS_JOB, readStoredSecrets, secretsVariable, storeSecrets, type StoredSecrets } from './stored-secrets.js';

/** The files of the job's program, which the command line has. */
type ProgramFiles = ReturnType<typeof listProgram>;

interface Installation {
  readonly files: ProgramFiles;
  /** The accessor of the operator's token, which is never deleted. */
  readonly caller: string;
  readonly settings: BackupSettings;
  readonly repository: Repository;
  /** The secrets that the job has used so far. */
  readonly stored: StoredSecrets | undefined;
  readonly isSameNode: boolean;
  readonly nodeName: string;
}

/** Tries the repository from the chosen node. Only if that succeeds, it stores the secrets and registers the job. */
export async function installBackups(
  session: InstallSession,
  { files, caller, settings, repository, stored, isSameNode, nodeName }: Installation,
): Promise<void> {
  const { client, print } = session;
  await ensureNamespace(client, BACKUPS_JOB.namespace, 'The job of `steppe backups`').catch((cause: unknown) => {
    throw cause instanceof Error && statusOf(cause.cause) === 400
      ? new Error('Upgrade the servers first. They do not know the namespace of the backups.', { cause })
      : cause;
  });
  const program = await sendProgram(client, files);
  const trial = withSource(trialJob(settings, program));
  await requireRoom(client, trial.Job);

  // A new node gets a new token, because the earlier node has had the old one, and may be in other hands by now.
  const keepsToken =
    isSameNode && stored !== undefined && (await listJobTokens(client)).includes(stored.token.accessor);
  const ca = (await client.get('/v1/join/ca').catch(() => undefined))?.CA ?? stored?.ca ?? '';
  const secrets = { repository, ca, token: keepsToken ? stored.token : await createJobToken(client) };
  try {
    print(`Trying ${repository.url} from ${nodeName}`);
    await tryOnNode(session, trial, secrets);
    await storeSecrets(client, BACKUPS_JOB.id, secrets);
  } finally {
    await deleteJobTokens(client, [caller, (await readStoredSecrets(client))?.token.accessor]);
  }

  await client.put('/v1/jobs', {}, withSource(backupsJob(settings, program)));
  // A run that waits for a lost node would hold up all later runs.
  if (!isSameNode) await stopRuns(client);
}

/** Updates the job to the program of this version, if it has another. A run that has started is not interrupted. */
export async function renewBackups({ client, print }: InstallSession, listFiles: () => ProgramFiles): Promise<void> {
  const [settings, job] = [await readSettings(client), await unlessMissing(client.get('/v1/job/{id}', BACKUPS_JOB))];
  if (settings === undefined || job?.Stop !== false) return;
  const program = await sendProgram(client, listFiles());
  if (runsProgram(job, program)) return;
  print('==> Renewing the job of the backups');
  await registerJob(client, withSource(backupsJob(settings, program)), job.JobModifyIndex);
}

/** The trial has a variable of its own, so that a refusal leaves the working settings alone. */
async function tryOnNode(
  { client, report, interruptibly }: InstallSession,
  job: ReturnType<typeof withSource>,
  secrets: StoredSecrets,
): Promise<void> {
  try {
    await storeSecrets(client, TRIAL_JOB, secrets);
    const trial = await interruptibly((signal) => runTrial({ client, report, signal }, job, () => undefined));
    if (trial === undefined) throw new Error('Nothing was changed, because the trial has not run.');
    if (trial.failure !== undefined)
      throw new Error(`Nothing was changed. ${oneLine(trial.output.trim() || trial.failure)}`);
  } finally {
    await client.delete('/v1/var/{path}', secretsVariable(TRIAL_JOB));
  }
}
