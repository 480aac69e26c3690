import type { FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { MONITOR_FLAGS, reportEvaluation } from '../eval/report-evaluation.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { inNamespace } from '../shared/in-namespace.js';
import { findAlloc } from './alloc-lookup.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...MONITOR_FLAGS,
  'no-shutdown-delay': { kind: 'bool', usage: 'skip the shutdown delays of the group and its tasks' },
  reschedule: { kind: 'bool', usage: 'replace the allocation according to its reschedule policy' },
} as const satisfies FlagTable;

export const allocStop = defineCommand({
  flags: FLAGS,
  takes: '<allocation id or prefix>',
  help: 'Stops an allocation. The scheduler evaluates the job again and replaces the allocation.',
  run: async ({ flags, args, io }) => {
    const [prefix] = args;
    if (prefix === undefined) throw new UsageError('This command takes one argument: <allocation>');
    const client = createCommandClient({ flags, io });
    const { ID, Namespace } = await findAlloc(client, prefix);
    const written = await withErrorPrefix('Error stopping allocation: ', () =>
      client.put('/v1/allocation/{id}/stop', {
        id: ID,
        ...inNamespace(Namespace),
        no_shutdown_delay: flags['no-shutdown-delay'] === true,
        reschedule: flags.reschedule === true,
      }),
    );
    return reportEvaluation(client, written, { flags, io, namespace: Namespace, success: 'Stopping allocation' });
  },
});
