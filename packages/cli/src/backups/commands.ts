import type { CommandGroup } from '../shared/command-group.js';

export const BACKUPS_GROUP: CommandGroup = {
  synopses: { backups: 'manage the scheduled backups of the region and of volumes' },
  commands: [
    {
      name: 'backups disable',
      synopsis: 'stop the scheduled backups, and delete their secrets',
      load: async () => (await import('./backups-disable.js')).backupsDisable,
    },
    {
      name: 'backups enable',
      synopsis: 'back up the region and all volumes to a repository, every night',
      load: async () => (await import('./backups-enable.js')).backupsEnable,
    },
    {
      name: 'backups fetch',
      synopsis: 'read a backup into a local file',
      load: async () => (await import('./backups-fetch.js')).backupsFetch,
    },
    {
      name: 'backups list',
      synopsis: 'list the backups in the repository',
      load: async () => (await import('./backups-list.js')).backupsList,
    },
    {
      name: 'backups restore',
      synopsis: 'replace the data of an app or a job with a backup',
      load: async () => (await import('./backups-restore.js')).backupsRestore,
    },
    {
      name: 'backups run',
      synopsis: 'make a backup now, and wait for it',
      load: async () => (await import('./backups-run.js')).backupsRun,
    },
    {
      name: 'backups status',
      synopsis: 'show the settings and the last good backups',
      load: async () => (await import('./backups-status.js')).backupsStatus,
    },
  ],
};
