import type { CommandGroup } from '../shared/command-group.js';

export const SYSTEM_GROUP: CommandGroup = {
  synopses: { system: 'clean up the state of the region', 'system reconcile': 'recompute parts of the state' },
  commands: [
    {
      name: 'system gc',
      synopsis: 'delete objects that are no longer needed',
      load: async () => (await import('./system.js')).systemGc,
    },
    {
      name: 'system reconcile summaries',
      synopsis: 'recompute job summaries',
      load: async () => (await import('./system.js')).systemReconcileSummaries,
    },
  ],
};
