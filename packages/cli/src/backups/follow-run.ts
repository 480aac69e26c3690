import type { AllocationListStub } from '@steppe/api';
import { awaitAllocation, awaitPlacement, hasEnded } from '@steppe/apps/internal';
import { sleep, SystemClock } from '@steppe/runtime';
import { oneLine } from '@steppe/values/internal';
import { text } from 'node:stream/consumers';
import { eventPrinter } from '../app/event-printer.js';
import { BACKUP_TASK } from './backups-job.js';
import type { BackupsSession } from './backups-session.js';

const POLL_MS = 1_000;

/**
 * Waits for a run, and prints what it prints.
 * @returns whether it has succeeded
 * @throws an `Error` if it cannot be placed, or ends without saying why
 */
export async function followRun(
  { client, io }: BackupsSession,
  evaluationId: string,
  signal: AbortSignal,
): Promise<boolean> {
  const session = { client, report: eventPrinter(io), signal };
  const { JobID: jobId } = await client.get('/v1/evaluation/{id}', { id: evaluationId });
  const problem = await awaitPlacement(session, evaluationId);
  if (problem !== undefined) throw new Error(`The job waits for its node, or for room on it:\n${problem}`);
  const awaitOwn = (isWanted: (alloc: AllocationListStub) => boolean): Promise<AllocationListStub> =>
    awaitAllocation(session, jobId, (all) => all.find(isWanted));
  const { ID: id } = await awaitOwn(() => true);
  const ending = awaitOwn(hasEnded);
  let offset = 0;
  let ended: AllocationListStub | void;
  do {
    ended = await Promise.race([ending, sleep(new SystemClock(), POLL_MS)]);
    const query = { id, task: BACKUP_TASK, type: 'stdout', plain: true, offset } as const;
    // There is no log before the task has started, and a later turn gets what this one misses.
    const news = await client
      .download('/v1/client/fs/logs/{id}', query, { signal })
      .then(({ body }) => text(body))
      .catch(() => '');
    offset += Buffer.byteLength(news);
    io.writeOut(news);
  } while (!ended);
  const events = ended.TaskStates?.[BACKUP_TASK]?.Events ?? [];
  const last = events.findLast(({ Type }) => /Terminated|Fail/.test(Type));
  const code = events.some(({ Type }) => Type === 'Killing') ? undefined : last?.Details?.['exit_code'];
  if (code === '0' || (code === '2' && offset > 0)) return code === '0';
  const cause = oneLine(last?.DisplayMessage ?? ended.ClientDescription);
  throw new Error(
    `The job has ended early (${cause}). If it has run out of memory, raise -memory of \`steppe backups enable\`.`,
  );
}
