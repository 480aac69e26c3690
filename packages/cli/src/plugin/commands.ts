import type { CommandGroup } from '../shared/command-group.js';

export const PLUGIN_GROUP: CommandGroup = {
  synopses: { plugin: 'show plugins' },
  commands: [
    {
      name: 'plugin status',
      synopsis: 'list CSI plugins, or show one',
      load: async () => (await import('./plugin-status.js')).pluginStatus,
    },
  ],
};
