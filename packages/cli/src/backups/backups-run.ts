import { CLIENT_FLAGS, defineCommand } from '../shared/command.js';
import { untilInterrupted } from '../shared/until-interrupted.js';
import { readSettings } from './backups-job.js';
import { NOT_ENABLED, openSession, type BackupsSession } from './backups-session.js';
import { followRun } from './follow-run.js';
import { BACKUPS_JOB } from './stored-secrets.js';

export const backupsRun = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '',
  help: 'Backs up the region and the volumes of all apps now, and waits. Needs a management token. Exit code 1 if anything has failed.',
  run: async ({ flags, io }) => {
    const session = await openSession(flags, io);
    if ((await readSettings(session.client)) === undefined) throw new Error(NOT_ENABLED);
    return runNow(session);
  },
});

/** @returns the exit code */
export async function runNow(session: BackupsSession): Promise<number> {
  const { client, io } = session;
  const { EvalID } = await client.put('/v1/job/{id}/periodic/force', BACKUPS_JOB);
  const isGood = await untilInterrupted(io, (signal) => followRun(session, EvalID, signal));
  if (isGood === undefined) io.writeError('The backup continues. `steppe backups status` will show its result.\n');
  return isGood === true ? 0 : 1;
}
