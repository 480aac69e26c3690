import type { Allocation, ApiClient } from '@steppe/api';
import type { FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { inNamespace } from '../shared/in-namespace.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { retrieveStats } from '../shared/retrieve-stats.js';
import { openUiIfRequested, UI_FLAG } from '../shared/web-ui.js';
import { checkSection } from './alloc-checks.js';
import { allocDetails } from './alloc-details.js';
import { findAlloc } from './alloc-lookup.js';
import { fetchAllocUsage } from './alloc-usage.js';
import { fetchCsiVolumes } from './alloc-volumes.js';
import { buildFailureSection } from './causes/failure-text.js';
import { failuresOf } from './causes/failure.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...OUTPUT_FLAGS,
  ...UI_FLAG,
  short: { kind: 'bool', usage: 'show only a summary' },
  stats: { kind: 'bool', usage: 'show detailed resource usage of each task' },
  verbose: { kind: 'bool', usage: 'show all details and full IDs' },
} as const satisfies FlagTable;

export const allocStatus = defineCommand({
  flags: FLAGS,
  takes: '[<allocation id or prefix>]',
  help: 'Shows an allocation: its node, the state of its tasks, and their resource usage. Without an ID, -json and -t list all allocations.',
  run: async ({ flags, args, io }) => {
    const [prefix] = args;
    if (prefix === undefined && flags.json !== true && flags.t === undefined)
      throw new UsageError('This command takes one argument: <allocation>');
    const client = createCommandClient({ flags, io });
    if (prefix === undefined) {
      const all = await withErrorPrefix('Error querying allocations: ', () => client.get('/v1/allocations'));
      io.writeOut(formatted(flags, all) ?? '');
      return 0;
    }
    const alloc = await findAlloc(client, prefix);
    await openUiIfRequested({ flags, io }, 'allocations', alloc.ID);
    const other = formatted(flags, alloc);
    if (other !== undefined) {
      io.writeOut(other);
      return 0;
    }
    const isShort = flags.short === true;
    const isRunning = alloc.ClientStatus === 'running';
    const usage = isRunning && !isShort ? await retrieveStats(fetchAllocUsage(client, alloc), io) : undefined;
    const isVerbose = flags.verbose === true;
    const shown = {
      isVerbose,
      isShort,
      withStats: flags.stats === true,
      nowMs: Date.now(),
      usage,
      volumes: isVerbose ? await fetchCsiVolumes(client, alloc) : undefined,
      checks: isRunning && !isShort ? await checkSection(client, alloc) : '',
      failure: isShort ? '' : await buildFailureSection(client, failuresOf([alloc], Date.now()), { isVerbose }),
      rescheduleAt: isShort ? undefined : await rescheduleTime(client, alloc),
    };
    io.writeOut(`${allocDetails(alloc, shown)}\n`);
    return 0;
  },
});

/** When the evaluation that will replace a failed allocation is due. */
async function rescheduleTime(client: ApiClient, alloc: Allocation): Promise<string | undefined> {
  const { FollowupEvalID = '', NextAllocation = '', Namespace } = alloc;
  if (FollowupEvalID === '' || NextAllocation !== '') return undefined;
  const found = await withErrorPrefix('Error querying evaluation: ', () =>
    client.get('/v1/evaluation/{id}', { id: FollowupEvalID, ...inNamespace(Namespace) }),
  );
  return found.WaitUntil;
}
