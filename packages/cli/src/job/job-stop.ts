import type { ApiClient } from '@steppe/api';
import { readPurgeWarning } from '@steppe/api/internal';
import { goQuote, type FlagTable, type FlagValues } from '@steppe/values';
import { oneLine, withErrorPrefix } from '@steppe/values/internal';
import { MONITOR_FLAGS, reportEvaluation } from '../eval/report-evaluation.js';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { confirm } from '../shared/confirm.js';
import { findJob } from './job-lookup.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...MONITOR_FLAGS,
  purge: { kind: 'bool', usage: 'delete the job' },
  global: { kind: 'bool', usage: 'no effect' },
  'no-shutdown-delay': { kind: 'bool', usage: 'skip the shutdown delays of groups and tasks' },
  'eval-priority': { kind: 'int', usage: 'priority of the evaluation; default the job’s' },
  yes: { kind: 'bool', usage: 'do not ask for confirmation when a job is given by a prefix' },
} as const satisfies FlagTable;
type Flags = FlagValues<typeof FLAGS>;

export const jobStop = defineCommand({
  flags: FLAGS,
  takes: '<job>...',
  help: 'Stops jobs and their allocations. Stopped jobs remain registered unless they are purged.',
  run: async ({ flags, args, io }) => {
    if (args.length === 0) throw new UsageError('This command takes at least one argument: <job>');
    const client = createCommandClient({ flags, io });
    let code = 0;
    for (const id of args) code = Math.max(code, await stop(client, id, flags, io));
    return code;
  },
});

async function stop(client: ApiClient, prefix: string, flags: Flags, io: CliIo): Promise<number> {
  const job = await findJob(client, prefix);
  const warning = flags.purge === true ? await readPurgeWarning(client, job) : undefined;
  if (warning !== undefined) io.writeError(`Warning: ${oneLine(warning)}\n`);
  const isSure = job.id === prefix || flags.yes === true;
  if (!isSure && !(await confirm(io, `Are you sure you want to stop job ${goQuote(job.id)}?`))) return 0;
  // Only Nomad Enterprise has this parameter, so the generated types lack it.
  const multiregion = { global: flags.global === true };
  const written = await withErrorPrefix('Error deregistering job: ', () =>
    client.delete('/v1/job/{id}', {
      ...job,
      purge: flags.purge === true,
      ...multiregion,
      eval_priority: flags['eval-priority'] ?? 0,
      no_shutdown_delay: flags['no-shutdown-delay'] === true,
    }),
  );
  // Stopping a periodic or parameterized job creates no evaluation.
  if (written.EvalID === '') return 0;
  if (flags.detach === true) {
    io.writeOut(`${written.EvalID}\n`);
    return 0;
  }
  return reportEvaluation(client, written, { flags, io, namespace: job.namespace });
}
