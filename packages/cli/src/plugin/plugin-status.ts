import type { FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { section } from '../format/section.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { pluginDetails } from './plugin-details.js';
import { findPluginId, pluginTable } from './plugin-lookup.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...OUTPUT_FLAGS,
  type: { kind: 'string', oneOf: ['csi'], usage: 'type of the plugins; only "csi" exists' },
  short: { kind: 'bool', usage: 'show only the summary of a plugin' },
  verbose: { kind: 'bool', usage: 'show capabilities, topologies and full IDs' },
} as const satisfies FlagTable;

export const pluginStatus = defineCommand({
  flags: FLAGS,
  takes: '[<plugin>]',
  help: 'Lists CSI plugins, or shows one with its health and allocations.',
  run: async ({ flags, args, io }) => {
    const [prefix = ''] = args;
    if (flags.type !== undefined && flags.type !== 'csi') {
      throw new UsageError(`Unsupported plugin type: ${flags.type}`);
    }
    const client = createCommandClient({ flags, io });
    if (prefix !== '') {
      const id = await withErrorPrefix('Error listing plugins: ', () => findPluginId(client, prefix));
      const plugin = await withErrorPrefix('Error querying plugin: ', () => client.get('/v1/plugin/csi/{id}', { id }));
      const shown = { isVerbose: flags.verbose === true, isShort: flags.short === true };
      io.writeOut(formatted(flags, plugin) ?? `${pluginDetails(plugin, shown)}\n`);
      return 0;
    }
    const plugins = await withErrorPrefix('Error listing plugins: ', () => client.get('/v1/plugins', { type: 'csi' }));
    const text = formatted(flags, plugins);
    io.writeOut(text ?? `${section('Container Storage Interface', pluginTable(plugins))}\n`);
    if (text === undefined && plugins.length === 0) io.writeError('No CSI plugins\n');
    return 0;
  },
});
