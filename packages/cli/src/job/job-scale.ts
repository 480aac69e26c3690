import type { ApiClient } from '@steppe/api';
import { goQuote, parseGoInt, type FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { MONITOR_FLAGS, reportEvaluation } from '../eval/report-evaluation.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { findJob, type JobKey } from './job-lookup.js';
import { printWarnings } from './job-warnings.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...MONITOR_FLAGS,
  'check-index': { kind: 'int', usage: 'change the job only if it has this modify index' },
} as const satisfies FlagTable;

export const jobScale = defineCommand({
  flags: FLAGS,
  takes: '<job> [<group>] <count>',
  help: 'Changes the count of a group. The group name may be omitted if the job has only one group.',
  run: async ({ flags, args, io }) => {
    const [id, second, third] = args;
    if (id === undefined || second === undefined) {
      throw new UsageError('This command takes two or three arguments: <job> [<group>] <count>');
    }
    const count = countOf(third ?? second);
    const client = createCommandClient({ flags, io });
    const job = await findJob(client, id);
    const group = third === undefined ? await findOnlyGroup(client, job) : second;
    const written = await withErrorPrefix('Error submitting scaling request: ', () =>
      client.put('/v1/job/{id}/scale', job, {
        Count: count,
        Target: { Namespace: job.namespace, Job: job.id, Group: group },
        JobModifyIndex: flags['check-index'] ?? 0,
        Message: 'submitted using the Steppe CLI',
      }),
    );
    printWarnings(written, io);
    return reportEvaluation(client, written, {
      flags,
      io,
      namespace: job.namespace,
      success: 'Job scale successful',
      isDeploying: true,
    });
  },
});

function countOf(text: string): number {
  const count = parseGoInt(text);
  if (count === undefined || count < 0n || count > 0x7f_ff_ff_ffn) {
    throw new UsageError(`The count must be an integer of at least 0, got ${goQuote(text)}`);
  }
  return Number(count);
}

async function findOnlyGroup(client: ApiClient, job: JobKey): Promise<string> {
  const { TaskGroups } = await withErrorPrefix('Error querying job: ', () => client.get('/v1/job/{id}', job));
  const names = (TaskGroups ?? []).map(({ Name }) => Name);
  if (names.length === 1 && names[0] !== undefined) return names[0];
  throw new UsageError(`Group name required: job ${goQuote(job.id)} has the groups ${names.map(goQuote).join(', ')}`);
}
