import type { CommandGroup } from '../shared/command-group.js';

export const GOSSIP_GROUP: CommandGroup = {
  synopses: { gossip: 'simulate gossip pools' },
  commands: [
    {
      name: 'gossip simulate',
      synopsis: 'simulate a gossip pool in virtual time',
      load: async () => (await import('./gossip-simulate.js')).gossipSimulate,
    },
  ],
};
