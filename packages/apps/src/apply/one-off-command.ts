import type { AllocationListStub, ApiClient, JobDispatchResponse } from '@steppe/api';
import { APP_META } from '@steppe/domain/apps/internal';
import { withErrorPrefix } from '@steppe/values/internal';
import { posix } from 'node:path';
import { messagesTo } from '#workstation';
import { appError } from '../errors.js';
import type { Session } from '../events.js';
import { HELPER_DIRECTORY } from '../jobs/app-runtime.js';
import { oneOffJob, type BatchJob } from '../jobs/batch-jobs.js';
import type { Runtime } from '../record/app-spec.js';
import type { DeployedApp } from '../record/app-state.js';
import { requireDerivable } from '../record/job-rights.js';
import { sendHelper } from '../uploads/helper-files.js';
import { requireVolumes } from '../volumes/own-volumes.js';
import { awaitPlacement } from './await-rollout.js';
import { awaitAllocation, hasEnded, hasStarted } from './batch-allocation.js';
import { registerPart } from './register-job.js';
import { copyValues } from './stored-env.js';

/** The shell of the task knows where its files are. */
const IN_TASK = 'helper=$1; shift; exec node "$NOMAD_TASK_DIR/$helper" "$@"';

export interface OneOff {
  /** It has ended if it could not start. */
  readonly allocation: AllocationListStub;
  /** The command that runs these words in it, with `alloc exec`. A single word is a line for the shell. */
  readonly commandOf: (words: readonly string[]) => readonly string[];
  /** The same for a role of the helper. The app's preloads could write to its output, so only its children get them. */
  readonly helperCommandOf: (args: readonly string[]) => readonly string[];
}

/** Holds an allocation with the code, values and volumes of an app while `use` runs. @param memory - default: that of an instance */
export async function withOneOff<T>(
  session: Session,
  app: DeployedApp,
  memory: number | undefined,
  use: (oneOff: OneOff) => Promise<T>,
): Promise<T> {
  const { client, report } = session;
  requireDerivable(app.job).forEach(messagesTo(report, 'warning'));
  requireVolumes(app, app.spec);
  const runtime = { ...app.spec.runtime, ...(memory !== undefined && { memory }) };
  const helper = await sendHelper(client);
  const parent = oneOffJob(runtime, helper);
  await copyValues(client, app, runtime.storedKeys, [parent.variable]);
  const { DispatchedJobID: id, EvalID } = await dispatch(client, runtime, parent);
  try {
    const problem = await awaitPlacement(session, EvalID);
    if (problem !== undefined) throw appError('APP_NO_ROOM', `The command cannot be placed:\n${problem}`);
    const allocation = await awaitAllocation(session, id, (all) =>
      all.find((each) => hasStarted(each) || hasEnded(each)),
    );
    const module = posix.relative('local', posix.join(HELPER_DIRECTORY, helper.module));
    return await use({
      allocation,
      commandOf: (words) => ['/bin/sh', '-c', IN_TASK, 'sh', module, 'run', ...words],
      helperCommandOf: (args) => [
        '/bin/sh',
        '-c',
        `export APP_NODE_OPTIONS="$NODE_OPTIONS"; unset NODE_OPTIONS; ${IN_TASK}`,
        'sh',
        module,
        ...args,
      ],
    });
  } finally {
    // A failed command must not stay as a failing job. Without this, the task ends by itself.
    await client.delete('/v1/job/{id}', { id }).catch(() => undefined);
  }
}

/** All commands of an app share one parent, which another of them may change just before the dispatch. */
async function dispatch(client: ApiClient, { memory }: Runtime, parent: BatchJob): Promise<JobDispatchResponse> {
  for (;;) {
    await registerPart(client, parent);
    const reply = await withErrorPrefix('Error starting the command: ', () =>
      client.put('/v1/job/{id}/dispatch', { id: parent.id }, {}),
    );
    const id = reply.DispatchedJobID;
    const asked = (await client.get('/v1/job/{id}', { id })).Meta?.[APP_META.memory];
    if (asked === undefined || asked === `${memory}`) return reply;
    await client.delete('/v1/job/{id}', { id });
  }
}
