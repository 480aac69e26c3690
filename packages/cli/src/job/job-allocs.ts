import type { FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { allocTable } from '../alloc/alloc-table.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { findJob, requireJobId } from './job-lookup.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...OUTPUT_FLAGS,
  all: { kind: 'bool', usage: 'include allocations of earlier jobs with the same name' },
  verbose: { kind: 'bool', usage: 'show all details and full IDs' },
} as const satisfies FlagTable;

export const jobAllocs = defineCommand({
  flags: FLAGS,
  takes: '<job>',
  help: 'Lists the allocations of a job.',
  run: async ({ flags, args, io }) => {
    const client = createCommandClient({ flags, io });
    const job = await findJob(client, requireJobId(args));
    const allocs = await withErrorPrefix('Error retrieving allocations: ', () =>
      client.get('/v1/job/{id}/allocations', { ...job, all: flags.all === true }),
    );
    const shown = { isVerbose: flags.verbose === true, nowMs: Date.now() };
    io.writeOut(formatted(flags, allocs) ?? `${allocTable(allocs, shown)}\n`);
    return 0;
  },
});
