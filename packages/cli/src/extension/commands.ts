import type { CommandGroup } from '../shared/command-group.js';

export const EXTENSION_GROUP: CommandGroup = {
  synopses: { extension: 'develop extensions of the agent' },
  commands: [
    {
      name: 'extension init',
      synopsis: 'create a TypeScript project for an extension',
      load: async () => (await import('./extension-init.js')).extensionInit,
    },
  ],
};
