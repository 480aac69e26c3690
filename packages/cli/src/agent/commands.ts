import type { CommandGroup } from '../shared/command-group.js';

export const AGENT_GROUP: CommandGroup = {
  synopses: { config: 'work with configuration files' },
  commands: [
    {
      name: 'agent',
      synopsis: 'run an agent in the foreground',
      load: async () => (await import('./agent.js')).agentHelp,
    },
    {
      name: 'agent-info',
      synopsis: 'show statistics and configuration of an agent',
      load: async () => (await import('./agent-info.js')).agentInfo,
    },
    {
      name: 'check',
      synopsis: 'check the health of an agent, for monitoring systems',
      load: async () => (await import('./check.js')).check,
    },
    {
      name: 'config validate',
      synopsis: 'check configuration files',
      load: async () => (await import('./config-validate.js')).configValidate,
    },
    {
      name: 'version',
      synopsis: 'show the version',
      load: async () => (await import('./version.js')).version,
    },
  ],
};
