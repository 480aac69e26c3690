import type { CommandGroup } from '../shared/command-group.js';

export const FMT_GROUP: CommandGroup = {
  commands: [
    {
      name: 'fmt',
      synopsis: 'format job, configuration and policy files',
      load: async () => (await import('./fmt.js')).fmt,
    },
  ],
};
