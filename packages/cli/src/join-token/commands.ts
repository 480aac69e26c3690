import type { CommandGroup } from '../shared/command-group.js';

export const JOIN_TOKEN_GROUP: CommandGroup = {
  synopses: { 'join-token': 'manage the tokens with which machines join' },
  commands: [
    {
      name: 'join-token create',
      synopsis: 'create a join token, and print the command that uses it',
      load: async () => (await import('./join-token.js')).joinTokenCreate,
    },
    {
      name: 'join-token list',
      synopsis: 'list join tokens',
      load: async () => (await import('./join-token.js')).joinTokenList,
    },
    {
      name: 'join-token revoke',
      synopsis: 'revoke a join token',
      load: async () => (await import('./join-token.js')).joinTokenRevoke,
    },
  ],
};
