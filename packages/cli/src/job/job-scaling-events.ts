import type { ScalingEvent } from '@steppe/api';
import type { FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { displayId } from '../format/cells.js';
import { formatColumns } from '../format/columns.js';
import { formatTime } from '../format/time.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { findJob, requireJobId } from './job-lookup.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...OUTPUT_FLAGS,
  verbose: { kind: 'bool', usage: 'also show evaluations, messages and errors' },
} as const satisfies FlagTable;

interface GroupEvent extends ScalingEvent {
  readonly group: string;
}

export const jobScalingEvents = defineCommand({
  flags: FLAGS,
  takes: '<job>',
  help: 'Lists the last 20 scaling events of each group of a job, newest first.',
  run: async ({ flags, args, io }) => {
    const client = createCommandClient({ flags, io });
    const job = await findJob(client, requireJobId(args));
    const { TaskGroups } = await withErrorPrefix('Error listing scaling events: ', () =>
      client.get('/v1/job/{id}/scale', job),
    );
    const events = Object.entries(TaskGroups ?? {})
      .flatMap(([group, { Events }]) => (Events ?? []).map((event) => ({ ...event, group })))
      .toSorted((a, b) => b.CreateIndex - a.CreateIndex);
    io.writeOut(formatted(flags, TaskGroups) ?? `${table(events, flags.verbose === true)}\n`);
    return 0;
  },
});

function table(events: readonly GroupEvent[], isVerbose: boolean): string {
  if (events.length === 0) return 'No events found';
  return formatColumns([
    ['Task Group', 'Count', 'PrevCount', ...(isVerbose ? ['Error', 'Message', 'Eval ID'] : []), 'Date'],
    ...events.map(({ group, Count, PreviousCount, Error: isError, Message, EvalID, Time }) => [
      group,
      `${Count ?? ''}`,
      `${PreviousCount}`,
      ...(isVerbose ? [`${isError}`, Message, displayId(EvalID ?? '', true)] : []),
      formatTime(Time),
    ]),
  ]);
}
