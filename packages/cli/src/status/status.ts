import type { FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { CLIENT_FLAGS, createCommandClient, defineCommand, type Command } from '../shared/command.js';
import type { ObjectKind } from '../shared/object-kind.js';
import { OUTPUT_FLAGS } from '../shared/output-formats.js';
import { UI_FLAG } from '../shared/web-ui.js';
import { resolveByPrefix } from './resolve-by-prefix.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...OUTPUT_FLAGS,
  ...UI_FLAG,
  verbose: { kind: 'bool', usage: 'show all details and full IDs' },
} as const satisfies FlagTable;

export const status = (kinds: readonly ObjectKind[]): Command =>
  defineCommand({
    flags: FLAGS,
    takes: '[<id or prefix>]',
    help: 'Lists jobs, or shows the object with an ID or prefix: a job, an allocation, an evaluation, a deployment, a node, a namespace, a node pool, or a CSI plugin or volume.',
    run: async (invocation) => {
      const { args } = invocation;
      const [id] = args;
      if (id === undefined) return (await import('../job/job-status.js')).jobStatus.run(invocation);
      const supported = kinds.flatMap(({ loadStatus, ...kind }) =>
        loadStatus === undefined ? [] : [{ ...kind, loadStatus }],
      );
      const { kind, name } = await withErrorPrefix('Error querying: ', () =>
        resolveByPrefix(createCommandClient(invocation), id, supported),
      );
      return (await kind.loadStatus()).run({ ...invocation, args: [name] });
    },
  });
