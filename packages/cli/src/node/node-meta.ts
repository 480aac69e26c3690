import type { FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { formatKeyValues } from '../format/columns.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { resolveNodeId } from './node-lookup.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...OUTPUT_FLAGS,
  'node-id': {
    kind: 'string',
    value: 'node id or prefix',
    usage: 'node to query; default the local node of the agent',
  },
} as const satisfies FlagTable;

export const nodeMetaRead = defineCommand({
  flags: FLAGS,
  takes: '',
  help: 'Shows the metadata of a node.',
  run: async ({ flags, io }) => {
    const client = createCommandClient({ flags, io });
    const id = await resolveNodeId(client, flags['node-id'] ?? '');
    const answer = await withErrorPrefix('Error reading dynamic node metadata: ', () =>
      client.get('/v1/client/metadata', id === '' ? {} : { node_id: id }),
    );
    const part = (title: string, values: Readonly<Record<string, string | null>> | null): string => {
      const rows = Object.entries(values ?? {}).toSorted(([a], [b]) => (a < b ? -1 : 1));
      return `${title}\n${formatKeyValues(rows.map(([key, value]) => [key, value === '' ? '<none>' : (value ?? '<unset>')]))}\n`;
    };
    const { Meta, Dynamic, Static } = answer;
    io.writeOut(
      formatted(flags, answer) ??
        [part('All Meta', Meta), part('Dynamic Meta', Dynamic), part('Static Meta', Static)].join('\n'),
    );
    return 0;
  },
});

export const nodeMetaApply = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    'node-id': { ...FLAGS['node-id'], usage: 'node to change; default the local node of the agent' },
    unset: { kind: 'string', usage: 'keys to unset, separated by commas' },
  },
  takes: '[<key>=<value>...]',
  help: 'Sets or unsets metadata of a running node. The changes override its configuration, and survive restarts.',
  run: async ({ flags, args, io }) => {
    const unset = (flags.unset ?? '').split(',').filter((key) => key !== '');
    if (unset.length + args.length === 0) throw new UsageError('Must specify -unset or at least 1 key=value pair');
    const changes = [...args.map(splitPair), ...unset.map((key) => [key, null] as const)];
    const client = createCommandClient({ flags, io });
    const id = await resolveNodeId(client, flags['node-id'] ?? '');
    await withErrorPrefix('Error applying dynamic node metadata: ', () =>
      client.post('/v1/client/metadata', id === '' ? {} : { node_id: id }, {
        Meta: Object.fromEntries<string | null>(changes),
      }),
    );
    return 0;
  },
});

function splitPair(word: string): readonly [key: string, value: string] {
  const [key = '', ...value] = word.split('=');
  return [key, value.join('=')];
}
