import type { CommandGroup } from '../shared/command-group.js';

export const DEPLOY_GROUP: CommandGroup = {
  commands: [
    {
      name: 'deploy',
      synopsis: 'build a Node.js project, and run it as a service',
      load: async () => (await import('./deploy.js')).deploy,
    },
  ],
};
