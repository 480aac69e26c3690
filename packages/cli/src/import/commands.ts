import type { CommandGroup } from '../shared/command-group.js';

export const IMPORT_GROUP: CommandGroup = {
  synopses: { import: 'move from Nomad' },
  commands: [
    {
      name: 'import nomad',
      synopsis: 'check the jobs of a Nomad cluster, or copy its objects',
      load: async () => (await import('./import-nomad.js')).importNomad,
    },
    {
      name: 'import release',
      synopsis: 'start imported jobs',
      load: async () => (await import('./held-jobs.js')).importRelease,
    },
    {
      name: 'import status',
      synopsis: 'list the imported jobs that are held',
      load: async () => (await import('./held-jobs.js')).importStatus,
    },
  ],
};
