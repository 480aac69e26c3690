import type { CommandGroup } from '../shared/command-group.js';

export const SETUP_GROUP: CommandGroup = {
  synopses: {
    connection: 'share the connection to a cluster',
    setup: 'prepare other programs to work with the cluster',
  },
  commands: [
    {
      name: 'backup',
      synopsis: 'write or verify an encrypted backup of the region',
      load: async () => (await import('../backup/backup.js')).backup,
    },
    {
      name: 'connection export',
      synopsis: 'write a connection for a colleague or a workstation',
      load: async () => (await import('./connection.js')).connectionExport,
    },
    {
      name: 'connection import',
      synopsis: 'save an exported connection',
      load: async () => (await import('./connection.js')).connectionImport,
    },
    {
      name: 'env',
      synopsis: 'print the variables that connect other programs to the cluster',
      load: async () => (await import('./env.js')).env,
    },
    {
      name: 'init',
      synopsis: 'set up the first server of a secure cluster',
      load: async () => (await import('./init-and-join.js')).init,
    },
    {
      name: 'join',
      synopsis: 'add this machine to a cluster',
      load: async () => (await import('./init-and-join.js')).join,
    },
    {
      name: 'leave',
      synopsis: 'take this machine out of its cluster',
      load: async () => (await import('./leave.js')).leave,
    },
    {
      name: 'setup vault',
      synopsis: 'let tasks log in to Vault with their workload identities',
      load: async () => (await import('./vault/setup-vault.js')).setupVault,
    },
    {
      name: 'start',
      synopsis: 'start the agents of this machine, or a stopped job',
      load: async () => (await import('./init-and-join.js')).start,
    },
    {
      name: 'upgrade',
      synopsis: 'restart the agents of this machine with the installed version',
      load: async () => (await import('./upgrade.js')).upgrade,
    },
  ],
};
