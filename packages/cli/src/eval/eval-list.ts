import type { FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { nextPage, PAGE_FLAGS, pageOf } from '../shared/pagination.js';
import { openUiIfRequested, UI_FLAG } from '../shared/web-ui.js';
import { evalTable } from './eval-table.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...OUTPUT_FLAGS,
  job: { kind: 'string', value: 'job', usage: 'list only evaluations of this job' },
  status: { kind: 'string', usage: 'list only evaluations with this status' },
  ...PAGE_FLAGS,
  ...UI_FLAG,
  verbose: { kind: 'bool', usage: 'show IDs in full' },
} as const satisfies FlagTable;

export const evalList = defineCommand({
  flags: FLAGS,
  takes: '',
  help: 'Lists evaluations.',
  run: async ({ flags, io }) => {
    await openUiIfRequested({ flags, io }, 'evaluations');
    const query = { job: flags.job, status: flags.status, ...pageOf(flags) };
    const page = await withErrorPrefix('Error listing evaluations: ', () =>
      createCommandClient({ flags, io }).page('/v1/evaluations', query),
    );
    const evals = page.value;
    const isVerbose = flags.verbose === true;
    const table = evals.length === 0 ? 'No evals found' : evalTable(evals, { isVerbose });
    io.writeOut(formatted(flags, evals) ?? `${table}${nextPage(page, 'evaluations')}\n`);
    return 0;
  },
});
