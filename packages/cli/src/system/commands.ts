import type { CommandGroup } from '../shared/command-group.js';

export const SYSTEM_GROUP: CommandGroup = {
  synopses: { system: 'run maintenance tasks', 'system reconcile': 'reconcile derived state' },
  commands: [
    {
      name: 'system gc',
      synopsis: 'run garbage collection',
      load: async () => (await import('./system.js')).systemGc,
    },
    {
      name: 'system reconcile summaries',
      synopsis: 'reconcile job summaries',
      load: async () => (await import('./system.js')).systemReconcileSummaries,
    },
  ],
};
