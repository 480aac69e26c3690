import type { ApiClient, CSIPluginListStub } from '@steppe/api';
import { goQuote } from '@steppe/values';
import { orNone } from '../format/cells.js';
import { formatTable } from '../format/columns.js';

export const pluginTable = (plugins: readonly CSIPluginListStub[]): string =>
  formatTable(
    ['ID', 'Provider', 'Controllers Healthy/Expected', 'Nodes Healthy/Expected'],
    plugins.map((plugin) => [
      plugin.ID,
      orNone(plugin.Provider),
      `${plugin.ControllersHealthy}/${plugin.ControllersExpected}`,
      `${plugin.NodesHealthy}/${plugin.NodesExpected}`,
    ]),
  );

/** @throws an `Error` without an exact or a single match */
export async function findPluginId(client: ApiClient, prefix: string): Promise<string> {
  const plugins = (await client.get('/v1/plugins', { type: 'csi' })).filter(({ ID }) => ID.startsWith(prefix));
  if (plugins.some(({ ID }) => ID === prefix)) return prefix;
  if (plugins[0] === undefined) throw new Error(`no plugins with prefix or ID ${goQuote(prefix)} found`);
  if (plugins.length > 1) throw new Error(`Prefix matched multiple plugins\n\n${pluginTable(plugins)}`);
  return plugins[0].ID;
}
