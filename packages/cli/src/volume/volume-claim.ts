import type { ApiClient, TaskGroupHostVolumeClaim } from '@steppe/api';
import { isUuid } from '@steppe/domain';
import { withErrorPrefix } from '@steppe/values/internal';
import { formatColumns } from '../format/columns.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { confirm } from '../shared/confirm.js';
import { requireById } from '../shared/id-lookup.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { idFormatter } from './volume-lookup.js';

const PATH = '/v1/volumes/claims';

export const volumeClaimList = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    ...OUTPUT_FLAGS,
    job: { kind: 'string', usage: 'only claims of this job' },
    group: { kind: 'string', usage: 'only claims of groups with this name' },
    'volume-name': { kind: 'string', usage: 'only claims of volumes with this name' },
    verbose: { kind: 'bool', usage: 'show full IDs' },
  },
  takes: '[<claim id or prefix>]',
  help: 'Lists the claims of task groups on sticky volumes.',
  run: async ({ flags, args, io }) => {
    if (args.length > 1) throw new UsageError('This command takes either no arguments or one: <id>');
    const filters = {
      job_id: flags.job ?? '',
      task_group: flags.group ?? '',
      volume_name: flags['volume-name'] ?? '',
      prefix: args[0] ?? '',
    };
    const claims = await withErrorPrefix('Error listing claims: ', () =>
      createCommandClient({ flags, io }).get(PATH, filters),
    );
    const none = 'No task group host volume claims found';
    const table = claims.length === 0 ? none : claimTable(claims, flags.verbose === true);
    io.writeOut(formatted(flags, claims) ?? `${table}\n`);
    return 0;
  },
});

export const volumeClaimDelete = defineCommand({
  flags: { ...CLIENT_FLAGS, y: { kind: 'bool', usage: 'do not ask for confirmation' } },
  takes: '<claim id or prefix>',
  help: 'Deletes a claim. The next allocation of its group may then use another volume.',
  run: async ({ flags, args, io }) => {
    const [given] = args;
    if (given === undefined || args.length > 1) throw new UsageError('This command takes one argument: <claim_id>');
    if (flags.y !== true && !(io.isTerminal && io.isInputTerminal === true)) {
      throw new Error('This command requires -y option when running in non-interactive mode');
    }
    const client = createCommandClient({ flags, io });
    const id = await withErrorPrefix('Error deleting claim: ', () => claimId(client, given));
    const question = `Are you sure you want to delete task group host volume claim ${id}?`;
    if (flags.y !== true && !(await confirm(io, question))) return 0;
    await withErrorPrefix('Error deleting claim: ', () => client.delete('/v1/volumes/claim/{id}', { id }));
    io.writeOut(`Task group host volume claim ${id} successfully deleted\n`);
    return 0;
  },
});

/** A full ID is not looked up, because the caller may not be allowed to list claims. */
async function claimId(client: ApiClient, given: string): Promise<string> {
  if (isUuid(given)) return given;
  const { ID } = await requireById(given, {
    list: async (prefix) => {
      const claims = await client.get(PATH, { ...client.anyNamespace, prefix });
      return claims.map((claim) => ({ ID: '', ...claim }));
    },
    one: 'claim',
    many: 'claims',
    table: (claims) => claimTable(claims, true),
  });
  return ID;
}

function claimTable(claims: readonly TaskGroupHostVolumeClaim[], isVerbose: boolean): string {
  const shown = idFormatter(isVerbose);
  const rows = claims.map((each) => [
    shown(each.ID ?? ''),
    each.Namespace,
    each.JobID,
    shown(each.VolumeID ?? ''),
    each.VolumeName,
  ]);
  return formatColumns([['ID', 'Namespace', 'Job ID', 'Volume ID', 'Volume Name'], ...rows]);
}
