import type { ApiClient } from '@steppe/api';
import type { FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { confirm } from '../shared/confirm.js';
import { requireById } from '../shared/id-lookup.js';
import { evalTable } from './eval-table.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  filter: { kind: 'string', usage: 'delete all evaluations that match this expression' },
  yes: { kind: 'bool', usage: 'do not ask for confirmation with -filter' },
} as const satisfies FlagTable;

export const evalDelete = defineCommand({
  flags: FLAGS,
  takes: '[<evaluation id or prefix>]',
  help: 'Deletes evaluations. The eval broker must be paused: `steppe operator scheduler set-config -pause-eval-broker`.',
  run: async ({ flags, args, io }) => {
    const [prefix] = args;
    const { filter } = flags;
    if ((prefix === undefined) === (filter === undefined)) {
      throw new UsageError('This command takes either one argument, <evaluation>, or -filter');
    }
    const client = createCommandClient({ flags, io });
    if (filter !== undefined && flags.yes !== true) {
      const { Count: count } = await withErrorPrefix('Error querying evaluations: ', () =>
        client.get('/v1/evaluations/count', { ...client.anyNamespace, filter }),
      );
      const question = `Are you sure you want to delete ${count} evaluation${count === 1 ? '' : 's'}?`;
      if (count > 0 && !(await confirm(io, question))) return 0;
    }
    const { Count: deleted } = await withErrorPrefix('Error deleting evaluations: ', async () => {
      const selected =
        prefix === undefined ? { Filter: filter ?? '' } : { EvalIDs: [await resolveFullId(client, prefix)] };
      return client.delete('/v1/evaluations', {}, selected);
    });
    const sum = deleted === 1 ? '1 evaluation' : `${deleted} evaluations`;
    io.writeOut(deleted === 0 ? 'No evaluations were deleted\n' : `Successfully deleted ${sum}\n`);
    return 0;
  },
});

async function resolveFullId(client: ApiClient, prefix: string): Promise<string> {
  const { ID } = await requireById(prefix, {
    list: (start) => client.get('/v1/evaluations', { ...client.anyNamespace, prefix: start }),
    one: 'evaluation',
    many: 'evaluations',
    table: (evals) => evalTable(evals, { isVerbose: true }),
  });
  return ID;
}
