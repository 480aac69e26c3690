import type { CommandGroup } from '../shared/command-group.js';
import { objectKind } from '../shared/object-kind.js';

export const PLUGIN_GROUP: CommandGroup = {
  synopses: { plugin: 'show plugins' },
  commands: [
    {
      name: 'plugin status',
      synopsis: 'list CSI plugins, or show one',
      load: async () => (await import('./plugin-status.js')).pluginStatus,
    },
  ],
  kinds: [
    objectKind({
      name: 'plugin',
      isUuid: false,
      isSecondary: true,
      list: (client, _query, options) => client.page('/v1/plugins', { type: 'csi' }, options),
      names: (plugins) => plugins.map(({ ID }) => ID),
      loadStatus: async () => (await import('./plugin-status.js')).pluginStatus,
    }),
  ],
};
