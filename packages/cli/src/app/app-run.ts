import type { ApiClient, JobDispatchResponse } from '@steppe/api';
import { posix } from 'node:path';
import { runRemotely, SESSION_FLAGS } from '../alloc/remote-command.js';
import { HELPER_DIRECTORY, type Runtime } from '../deploy/app-runtime.js';
import { awaitAllocation, explainFailure, hasEnded, hasStarted } from '../deploy/batch-allocation.js';
import { oneOffJob, type BatchJob } from '../deploy/batch-jobs.js';
import { META } from '../deploy/deployed-job.js';
import { sendHelper } from '../deploy/helper-files.js';
import { registerPart } from '../deploy/register-job.js';
import { runtimeOf } from '../deploy/registered-runtime.js';
import { warnTo } from '../deploy/release-notices.js';
import { copyItems } from '../deploy/stored-env.js';
import { placementFailures } from '../eval/placement-failure.js';
import { defineCommand, UsageError } from '../shared/command.js';
import { withErrorPrefix } from '../shared/error-prefix.js';
import { COMMON_FLAGS, findApp, findAppFlag } from './find-app.js';

/** The shell of the task knows where its files are. */
const IN_TASK = 'helper=$1; shift; exec node "$NOMAD_TASK_DIR/$helper" run "$@"';

export const appRun = defineCommand({
  flags: {
    ...COMMON_FLAGS,
    ...SESSION_FLAGS,
    memory: { kind: 'int', usage: 'memory of the command in MiB; default that of an instance' },
  },
  takes: '[--] <command> [<arguments>...]',
  help: 'Runs a command with the code, values and volumes of an app, in an allocation of its own, and exits with its exit code. A single argument is a line for the shell. The command ends when its connection does.',
  hasTrailingCommand: true,
  run: async ({ flags, args, io }) => {
    const words = args[0] === '--' ? args.slice(1) : args;
    if (words.length === 0) throw new UsageError('This command takes at least one argument: <command>');
    if ((flags.memory ?? 64) < 64) throw new UsageError(`-memory must be at least 64, got ${flags.memory}`);
    // The command would run in production.
    const late = (flags.target ?? flags.name) === undefined ? findAppFlag(words) : undefined;
    if (late !== undefined)
      throw new UsageError(`Put ${late} before the command. If it is a flag of the command, quote the whole command`);
    const { client, name, job } = await findApp(flags, io);
    const runtime = { ...runtimeOf(job, warnTo(io)), ...(flags.memory !== undefined && { memory: flags.memory }) };
    const helper = await sendHelper(client, io);
    const parent = oneOffJob(runtime, helper);
    await copyItems(client, name, runtime.storedKeys, [parent.variable]);
    const { DispatchedJobID: id, EvalID } = await dispatch(client, runtime, parent);
    try {
      for await (const { Status, FailedTGAllocs } of client.watch('/v1/evaluation/{id}', { id: EvalID })) {
        if (Object.keys(FailedTGAllocs ?? {}).length > 0)
          throw new Error(`The command cannot be placed:\n${placementFailures(FailedTGAllocs ?? {})}`);
        if (Status !== 'pending') break;
      }
      const alloc = await awaitAllocation(
        client,
        id,
        (allocs) => allocs.find((each) => hasStarted(each) || hasEnded(each)),
        io,
      );
      if (hasEnded(alloc)) throw new Error(`${await explainFailure(client, alloc)}\nThe command could not start.`);
      const module = posix.relative('local', posix.join(HELPER_DIRECTORY, helper.module));
      const parameters = {
        id: alloc.ID,
        task: 'app',
        command: JSON.stringify(['/bin/sh', '-c', IN_TASK, 'sh', module, ...words]),
      };
      return await withErrorPrefix('Error running the command: ', () =>
        runRemotely((tty) => client.socket('/v1/client/allocation/{id}/exec', { ...parameters, tty }), { flags, io }),
      );
    } finally {
      // A failed command must not stay as a failing job. Without this, the task ends by itself.
      await client.delete('/v1/job/{id}', { id }).catch(() => undefined);
    }
  },
});

/** All commands of an app share one parent, which another of them may change just before the dispatch. */
async function dispatch(client: ApiClient, { name, memory }: Runtime, parent: BatchJob): Promise<JobDispatchResponse> {
  for (;;) {
    await registerPart(client, name, parent);
    const reply = await withErrorPrefix('Error starting the command: ', () =>
      client.put('/v1/job/{id}/dispatch', { id: parent.id }, {}),
    );
    const id = reply.DispatchedJobID;
    const asked = (await client.get('/v1/job/{id}', { id })).Meta?.[META.memory];
    if (asked === undefined || asked === `${memory}`) return reply;
    await client.delete('/v1/job/{id}', { id });
  }
}
