import { readBody } from '@steppe/runtime/http/internal';
import { awaitAllocation, hasEnded } from '../apply/batch-allocation.js';
import { planJob, registerJob } from '../apply/register-job.js';
import type { Session } from '../events.js';
import type { JobContent } from '../jobs/job-source.js';

const MAX_OUTPUT_BYTES = 64 * 1_024;

interface Trial {
  /** The standard output of the job's task. */
  readonly output: string;
  /** The reason why the task has failed, or `undefined` if it has succeeded. */
  readonly failure: string | undefined;
}

/**
 * Runs a batch job with one task, and then purges it.
 * @returns `undefined` if the job cannot be placed
 */
export async function runTrial(session: Session, job: JobContent, onStart: () => void): Promise<Trial | undefined> {
  const { client } = session;
  const [id, task] = [job.Job.ID ?? '', job.Job.TaskGroups?.[0]?.Tasks?.[0]?.Name ?? ''];
  const purge = (): Promise<unknown> => client.delete('/v1/job/{id}', { id, purge: true });
  await purge();
  if (Object.keys((await planJob(client, job.Job)).FailedTGAllocs ?? {}).length > 0) return undefined;
  onStart();
  const { JobModifyIndex } = await registerJob(client, job, 0);
  try {
    const allocation = await awaitAllocation(session, id, (all) =>
      all.find((each) => each.CreateIndex >= JobModifyIndex && hasEnded(each)),
    );
    const { ID, ClientStatus, TaskStates } = allocation;
    const output = await client
      .download('/v1/client/fs/logs/{id}', { id: ID, task, type: 'stdout', plain: true })
      .then(({ body }) => readBody(body, MAX_OUTPUT_BYTES))
      .catch(() => '');
    const event = TaskStates?.[task]?.Events?.findLast(({ Type }) => /Terminated|Fail/.test(Type));
    const failure = ClientStatus === 'complete' ? undefined : (event?.DisplayMessage ?? ClientStatus);
    return { output: String(output), failure };
  } finally {
    await purge();
  }
}
