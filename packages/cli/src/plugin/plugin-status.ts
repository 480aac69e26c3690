import type { FlagTable } from '@steppe/values';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { formatColumns } from '../format/columns.js';
import { section } from '../format/section.js';
import { withErrorPrefix } from '../shared/error-prefix.js';
import { jsonField } from '../shared/json-field.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...OUTPUT_FLAGS,
  type: { kind: 'string', oneOf: ['csi'], usage: 'type of the plugins; only "csi" exists' },
  short: { kind: 'bool', usage: 'accepted for compatibility' },
  verbose: { kind: 'bool', usage: 'accepted for compatibility' },
} as const satisfies FlagTable;

/** Steppe's agents have no CSI plugins, so the API has no type for those that Nomad's agents list. */
const field = (plugin: unknown, name: string): string => String(jsonField(plugin, name));

export const pluginStatus = defineCommand({
  flags: FLAGS,
  takes: '[<plugin>]',
  help: 'Lists CSI plugins, or shows one. Steppe has none.',
  run: async ({ flags, args, io }) => {
    const [prefix = ''] = args;
    if (flags.type !== undefined && flags.type !== 'csi') {
      throw new UsageError(`Unsupported plugin type: ${flags.type}`);
    }
    const plugins = await withErrorPrefix('Error listing plugins: ', async () => {
      const all = await createCommandClient({ flags, io }).get('/v1/plugins', { type: 'csi' });
      const matching = all.filter((plugin) => field(plugin, 'ID').startsWith(prefix));
      if (prefix !== '' && matching.length === 0) throw new Error(`no plugins with prefix or ID "${prefix}" found`);
      return matching;
    });
    const rows = plugins.map((plugin) => [
      field(plugin, 'ID'),
      field(plugin, 'Provider'),
      `${field(plugin, 'ControllersHealthy')}/${field(plugin, 'ControllersExpected')}`,
      `${field(plugin, 'NodesHealthy')}/${field(plugin, 'NodesExpected')}`,
    ]);
    const table = formatColumns([
      ['ID', 'Provider', 'Controllers Healthy/Expected', 'Nodes Healthy/Expected'],
      ...rows,
    ]);
    const text = formatted(flags, plugins);
    io.writeOut(text ?? `${section('Container Storage Interface', rows.length === 0 ? '' : table)}\n`);
    if (text === undefined && rows.length === 0) io.writeError('No CSI plugins\n');
    return 0;
  },
});
