import type { ApiClient } from '@steppe/api';
import { readDrainWarnings } from '@steppe/api/internal';
import { goQuote, type FlagTable, type FlagValues } from '@steppe/values';
import { oneLine, withErrorPrefix } from '@steppe/values/internal';
import type { CliIo } from '../shared/cli-io.js';
import { createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { confirm } from '../shared/confirm.js';
import { positiveDuration } from '../shared/duration-flag.js';
import { DrainMonitor } from './drain-monitor.js';
import { NODE_SWITCH_FLAGS, requireNode, requireSwitch, resolveChosenNode } from './node-choice.js';

const FLAGS = {
  ...NODE_SWITCH_FLAGS,
  deadline: { kind: 'string', usage: 'time after which remaining allocations are stopped; default 1h' },
  force: { kind: 'bool', usage: 'stop all allocations immediately' },
  'no-deadline': { kind: 'bool', usage: 'do not force remaining allocations to stop' },
  'ignore-system': { kind: 'bool', usage: 'do not stop allocations of system jobs' },
  'keep-ineligible': { kind: 'bool', usage: 'with -disable: keep the node ineligible for scheduling' },
  detach: { kind: 'bool', usage: 'do not wait for the drain to complete' },
  monitor: { kind: 'bool', usage: 'monitor the current drain without changing anything' },
  m: { kind: 'string', usage: 'message to store with the drain' },
  meta: { kind: 'strings', usage: '<key>=<value> to store with the drain; may be repeated' },
  verbose: { kind: 'bool', usage: 'show IDs in full' },
  yes: { kind: 'bool', usage: 'with -enable: do not ask for confirmation, which only happens in a terminal' },
} as const satisfies FlagTable;
type Flags = FlagValues<typeof FLAGS>;

export const nodeDrain = defineCommand({
  flags: FLAGS,
  takes: '[<node id or prefix>]',
  help: 'Migrates all allocations off a node and marks it ineligible for scheduling (-enable), or cancels the drain (-disable). Monitors the drain until it completes.',
  run: async ({ flags, args, io }) => {
    if (flags.monitor === true) return monitorOnly(flags, args, io);
    const isEnabling = requireSwitch(flags, args);
    const spec = isEnabling
      ? { Deadline: deadlineOf(flags), IgnoreSystemJobs: flags['ignore-system'] === true }
      : requireNoSpec(flags);
    const meta = metaOf(flags);
    const client = createCommandClient({ flags, io });
    const id = await resolveChosenNode(client, flags, args);
    // A drain may be urgent, so it does not depend on this read.
    const warnings = isEnabling
      ? await readDrainWarnings(client, id, { isForced: flags.force === true }).catch(() => [])
      : [];
    for (const text of warnings) io.writeError(`Warning: ${oneLine(text)}\n`);
    const isAsked = isEnabling && flags.yes !== true && io.isTerminal && io.isInputTerminal === true;
    if (isAsked && !(await confirm(io, `Are you sure you want to enable drain mode for node ${goQuote(id)}?`)))
      return 0;
    await withErrorPrefix('Error updating drain specification: ', () =>
      client.put(
        '/v1/node/{id}/drain',
        { id },
        {
          NodeID: id,
          DrainSpec: spec,
          MarkEligible: !isEnabling && flags['keep-ineligible'] !== true,
          Meta: meta,
        },
      ),
    );
    io.writeOut(`Node ${goQuote(id)} drain strategy ${isEnabling ? 'set' : 'unset'}\n`);
    if (isEnabling && flags.detach !== true) await follow(client, id, flags, io);
    return 0;
  },
});

async function monitorOnly(flags: Flags, args: readonly string[], io: CliIo): Promise<number> {
  if (flags.enable === true || flags.disable === true || flags.detach === true) {
    throw new UsageError('-monitor cannot be combined with -enable, -disable or -detach');
  }
  requireNode(flags, args);
  const client = createCommandClient({ flags, io });
  const id = await resolveChosenNode(client, flags, args);
  const node = await client.get('/v1/node/{id}', { id });
  if (node.Drain) await follow(client, id, flags, io);
  else io.writeOut(`No drain strategy set for node ${goQuote(id)}\n`);
  return 0;
}

const follow = (client: ApiClient, nodeId: string, { verbose }: Flags, io: CliIo): Promise<void> =>
  withErrorPrefix('Error monitoring drain: ', () =>
    new DrainMonitor(client, io, { nodeId, isVerbose: verbose === true }).run(),
  );

/** Metadata to store with the drain. @throws UsageError naming an invalid pair */
function metaOf({ m, meta = [] }: Flags): Readonly<Record<string, string>> | null {
  const pairs = meta.map((pair) => {
    const mark = pair.indexOf('=');
    if (mark < 1) throw new UsageError(`-meta must be <key>=<value>, got ${goQuote(pair)}`);
    return [pair.slice(0, mark), pair.slice(mark + 1)] as const;
  });
  if (m !== undefined) pairs.push(['message', m]);
  return pairs.length === 0 ? null : Object.fromEntries(pairs);
}

/** Deadline of the API, nanoseconds: 0 for none, negative to stop allocations immediately. */
function deadlineOf(flags: Flags): number {
  const given = [flags.deadline !== undefined, flags.force === true, flags['no-deadline'] === true];
  if (given.filter(Boolean).length > 1) {
    throw new UsageError('-deadline, -force and -no-deadline are mutually exclusive');
  }
  if (flags.force === true) return -1;
  if (flags['no-deadline'] === true) return 0;
  return positiveDuration('-deadline', flags.deadline ?? '1h');
}

function requireNoSpec(flags: Flags): null {
  if (flags.deadline === undefined && flags.force !== true && flags['no-deadline'] !== true) return null;
  throw new UsageError("-disable can't be combined with flags configuring drain strategy");
}
