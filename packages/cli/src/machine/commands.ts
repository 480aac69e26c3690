import type { CommandGroup } from '../shared/command-group.js';

export const MACHINE_GROUP: CommandGroup = {
  synopses: { machine: 'set up, upgrade and remove machines over SSH' },
  commands: [
    {
      name: 'machine add',
      synopsis: 'make a machine the first server, a further server or a client',
      load: async () => (await import('./machine-add.js')).machineAdd,
    },
    {
      name: 'machine list',
      synopsis: 'list the machines, with their roles, addresses and SSH destinations',
      load: async () => (await import('./machine-list.js')).machineList,
    },
    {
      name: 'machine remove',
      synopsis: 'take a working or lost machine out of the cluster',
      load: async () => (await import('./machine-remove.js')).machineRemove,
    },
    {
      name: 'machine upgrade',
      synopsis: 'bring this version of Steppe to the machines, one at a time',
      load: async () => (await import('./machine-upgrade.js')).machineUpgrade,
    },
  ],
};
