import type { CommandGroup } from '../shared/command-group.js';

export const MACHINE_GROUP: CommandGroup = {
  synopses: { machine: 'set up and upgrade machines over SSH' },
  commands: [
    {
      name: 'machine add',
      synopsis: 'make a machine the first server, a further server or a client',
      load: async () => (await import('./machine-add.js')).machineAdd,
    },
    {
      name: 'machine upgrade',
      synopsis: 'bring this version of Steppe to the machines, one at a time',
      load: async () => (await import('./machine-upgrade.js')).machineUpgrade,
    },
  ],
};
