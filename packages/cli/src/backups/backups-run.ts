import { awaitAllocation, awaitPlacement, hasEnded } from '@steppe/apps/internal';
import { BACKUP_TASK, BACKUPS_JOB, readSettings } from '@steppe/operations/backups/internal';
import { sleep, SystemClock } from '@steppe/runtime';
import { oneLine } from '@steppe/values/internal';
import { text } from 'node:stream/consumers';
import { eventPrinter } from '../app/event-printer.js';
import { CLIENT_FLAGS, defineCommand } from '../shared/command.js';
import { untilInterrupted } from '../shared/until-interrupted.js';
import { NOT_ENABLED, openSession, type BackupsSession } from './backups-session.js';

const POLL_MS = 1_000;

export const backupsRun = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '',
  help: 'Backs up the region and all host volumes now, and waits. Needs a management token. Exit code 1 if anything has failed.',
  run: async ({ flags, io }) => {
    const session = await openSession(flags, io);
    if ((await readSettings(session.client)) === undefined) throw new Error(NOT_ENABLED);
    return runNow(session);
  },
});

/** Starts a run, prints its output until it ends, and returns the exit code of the command. */
export async function runNow(session: BackupsSession): Promise<number> {
  const code = await untilInterrupted(session.io, (signal) => launch(session, signal));
  if (code === undefined)
    session.io.writeError('The backup continues. `steppe backups status` will show its result.\n');
  return code ?? 1;
}

async function launch({ client, io }: BackupsSession, signal: AbortSignal): Promise<number> {
  const session = { client, report: eventPrinter(io), signal };
  const { EvalID } = await client.put('/v1/job/{id}/periodic/force', BACKUPS_JOB);
  const problem = await awaitPlacement(session, EvalID);
  if (problem !== undefined)
    throw new Error(
      `The backup cannot be placed:\n${problem}\nIt starts when its node has room. \`steppe backups enable\` replaces a lost node, and -node chooses another.`,
    );
  const { JobID } = await client.get('/v1/evaluation/{id}', { id: EvalID });
  const { ID: id } = await awaitAllocation(session, JobID, (all) => all[0]);
  const ending = awaitAllocation(session, JobID, (all) => all.find(hasEnded));
  let offset = 0;
  for (let isOver = false; !isOver; ) {
    isOver = Boolean(await Promise.race([ending, sleep(new SystemClock(), POLL_MS)]));
    const query = { id, task: BACKUP_TASK, type: 'stdout', plain: true, offset } as const;
    // Errors are ignored, because there is no log before the task starts, and the next poll reads what this one misses.
    const output = await client
      .download('/v1/client/fs/logs/{id}', query, { signal })
      .then(({ body }) => text(body))
      .catch(() => '');
    offset += Buffer.byteLength(output);
    io.writeOut(output);
  }
  const { TaskStates, ClientDescription } = await ending;
  const last = TaskStates?.[BACKUP_TASK]?.Events?.findLast(({ Type }) => /Terminated|Fail/.test(Type));
  const code = last?.Details?.['exit_code'];
  if (code === '0' || (code === '2' && offset > 0)) return code === '0' ? 0 : 1;
  throw new Error(
    `The backup has ended early (${oneLine(last?.DisplayMessage ?? ClientDescription)}). If it has run out of memory, raise -memory of \`steppe backups enable\`.`,
  );
}
