import type { CommandGroup } from '../shared/command-group.js';

export const LOGIN_GROUP: CommandGroup = {
  commands: [
    {
      name: 'login',
      synopsis: 'get an ACL token with single sign-on or a JWT',
      load: async () => (await import('./login.js')).login,
    },
  ],
};
