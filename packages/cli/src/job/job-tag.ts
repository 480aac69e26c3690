import type { ApiClient } from '@steppe/api';
import { goQuote, type FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { findJob, requireJobId, type JobKey } from './job-lookup.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  name: { kind: 'string', usage: 'name of the tag; required' },
} as const satisfies FlagTable;

const PROBLEM = 'Error tagging job version: ';

export const jobTagApply = defineCommand({
  flags: {
    ...FLAGS,
    description: { kind: 'string', usage: 'description of the tag' },
    version: { kind: 'int', usage: 'version to tag; default the newest' },
  },
  takes: '<job>',
  help: 'Tags a version of a job. Tagged versions are kept until the job is purged.',
  run: async ({ flags, args, io }) => {
    const name = requireName(flags.name);
    if ((flags.version ?? 0) < 0) throw new UsageError(`-version must not be negative, got ${flags.version}`);
    const client = createCommandClient({ flags, io });
    const job = await findJob(client, requireJobId(args));
    const version = flags.version ?? (await fetchNewestVersion(client, job));
    await withErrorPrefix(PROBLEM, () =>
      client.put(
        '/v1/job/{id}/versions/{tag}/tag',
        { ...job, tag: name },
        { Version: version, Description: flags.description ?? '' },
      ),
    );
    io.writeOut(`Job version ${version} tagged with name ${goQuote(name)}\n`);
    return 0;
  },
});

export const jobTagUnset = defineCommand({
  flags: FLAGS,
  takes: '<job>',
  help: 'Removes a tag from the version of a job that has it.',
  run: async ({ flags, args, io }) => {
    const name = requireName(flags.name);
    const client = createCommandClient({ flags, io });
    const job = await findJob(client, requireJobId(args));
    await withErrorPrefix(PROBLEM, () => client.delete('/v1/job/{id}/versions/{tag}/tag', { ...job, tag: name }));
    io.writeOut(`Tag ${goQuote(name)} removed from job ${goQuote(job.id)}\n`);
    return 0;
  },
});

const fetchNewestVersion = async (client: ApiClient, job: JobKey): Promise<number> =>
  (await withErrorPrefix('Error querying job: ', () => client.get('/v1/job/{id}', job))).Version;

function requireName(name = ''): string {
  if (name === '') throw new UsageError('A version tag name is required');
  return name;
}
