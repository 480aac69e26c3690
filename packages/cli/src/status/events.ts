import { sendSteppeOnly } from '@steppe/api/internal';
import { withErrorPrefix } from '@steppe/values/internal';
import { formatColumns } from '../format/columns.js';
import { formatTime } from '../format/time.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';

const DEFAULT_LIMIT = 30;

export const events = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    ...OUTPUT_FLAGS,
    limit: { kind: 'int', usage: `number of events; default ${DEFAULT_LIMIT}` },
  },
  takes: '',
  help: 'Lists the recent events of jobs, nodes and servers, the newest first. Covers all namespaces, unless one is set.',
  run: async ({ flags, io }) => {
    const { limit = DEFAULT_LIMIT } = flags;
    if (limit < 1) throw new UsageError('-limit must be at least 1');
    const client = createCommandClient({ flags, io });
    const recent = await withErrorPrefix('Error listing events: ', () =>
      sendSteppeOnly('recent events', () => client.get('/v1/event/recent', { ...client.anyNamespace, limit })),
    );
    const rows = recent.map(({ Time, Topic, Namespace, Name, Message }) => [
      formatTime(Time),
      Topic,
      Namespace === '' ? Name : `${Namespace}/${Name}`,
      Message,
    ]);
    const table = formatColumns([['Time', 'Topic', 'Name', 'Message'], ...rows]);
    io.writeOut(formatted(flags, recent) ?? `${recent.length === 0 ? 'No recent events' : table}\n`);
    return 0;
  },
});
