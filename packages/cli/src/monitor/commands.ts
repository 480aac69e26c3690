import type { CommandGroup } from '../shared/command-group.js';

export const MONITOR_GROUP: CommandGroup = {
  commands: [
    {
      name: 'monitor',
      synopsis: 'follow the logs of one or more agents',
      load: async () => (await import('./monitor.js')).monitor,
    },
    {
      name: 'monitor export',
      synopsis: 'export past logs of an agent, from its log file or the system journal',
      load: async () => (await import('./monitor-export.js')).monitorExport,
    },
  ],
};
