import type { FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { deploymentTable } from './deployment-table.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...OUTPUT_FLAGS,
  filter: { kind: 'string', usage: 'list only deployments that match this expression' },
  verbose: { kind: 'bool', usage: 'show IDs in full' },
} as const satisfies FlagTable;

export const deploymentList = defineCommand({
  flags: FLAGS,
  takes: '',
  help: 'Lists deployments, newest first.',
  run: async ({ flags, io }) => {
    const deployments = await withErrorPrefix('Error retrieving deployments: ', () =>
      createCommandClient({ flags, io }).get('/v1/deployments', { filter: flags.filter }),
    );
    const shown = { isVerbose: flags.verbose === true, withNamespace: flags.namespace === '*' };
    io.writeOut(formatted(flags, deployments) ?? `${deploymentTable(deployments, shown)}\n`);
    return 0;
  },
});
