import type { CommandGroup } from '../shared/command-group.js';

export const DEPLOY_GROUP: CommandGroup = {
  synopses: {
    app: 'manage an app that `steppe deploy` has created',
    'app env': 'manage the stored environment of an app',
    'app volume': 'move the files of the volumes of an app',
    ingress: 'manage the proxy that serves the domains of apps',
    'ingress certificate': 'manage the certificates of the ingress',
  },
  commands: [
    {
      name: 'deploy',
      synopsis: 'build a Node.js project, and run it as a service',
      load: async () => (await import('./deploy.js')).deploy,
    },
    {
      name: 'app destroy',
      synopsis: 'remove all jobs and values of an app',
      load: async () => (await import('../app/app-destroy.js')).appDestroy,
    },
    {
      name: 'app env list',
      synopsis: 'list the stored values',
      load: async () => (await import('../app/app-env.js')).appEnvList,
    },
    {
      name: 'app env set',
      synopsis: 'change values, and roll them out',
      load: async () => (await import('../app/app-env.js')).appEnvSet,
    },
    {
      name: 'app env unset',
      synopsis: 'remove values, and roll that out',
      load: async () => (await import('../app/app-env.js')).appEnvUnset,
    },
    {
      name: 'app list',
      synopsis: 'list apps with their health',
      load: async () => (await import('../app/app-list.js')).appList,
    },
    {
      name: 'app logs',
      synopsis: 'show the output of all jobs of an app',
      load: async () => (await import('../app/app-logs.js')).appLogs,
    },
    {
      name: 'app releases',
      synopsis: 'list the releases of an app',
      load: async () => (await import('../app/app-releases.js')).appReleases,
    },
    {
      name: 'app restart',
      synopsis: 'replace all instances of an app',
      load: async () => (await import('../app/app-changes.js')).appRestart,
    },
    {
      name: 'app revert',
      synopsis: 'return all jobs of an app to an earlier release',
      load: async () => (await import('../app/app-changes.js')).appRevert,
    },
    {
      name: 'app run',
      synopsis: 'run a command with the code and values of an app',
      load: async () => (await import('../app/app-run.js')).appRun,
    },
    {
      name: 'app scale',
      synopsis: 'change the number of instances of processes',
      load: async () => (await import('../app/app-changes.js')).appScale,
    },
    {
      name: 'app schema',
      synopsis: 'print the JSON schema of the settings in package.json',
      load: async () => (await import('../app/app-schema.js')).appSchema,
    },
    {
      name: 'app start',
      synopsis: 'start a stopped app',
      load: async () => (await import('../app/app-changes.js')).appStart,
    },
    {
      name: 'app status',
      synopsis: 'show the health, processes, cron tasks, volumes and addresses of an app',
      load: async () => (await import('../app/app-status.js')).appStatus,
    },
    {
      name: 'app stop',
      synopsis: 'stop all processes and cron tasks of an app',
      load: async () => (await import('../app/app-changes.js')).appStop,
    },
    {
      name: 'app volume restore',
      synopsis: 'fill a volume from an archive',
      load: async () => (await import('../app/app-volume.js')).appVolumeRestore,
    },
    {
      name: 'app volume save',
      synopsis: 'save the files of a volume as an archive',
      load: async () => (await import('../app/app-volume.js')).appVolumeSave,
    },
    {
      name: 'ingress allow',
      synopsis: 'let another namespace or app serve a domain',
      load: async () => (await import('../ingress/ingress-access.js')).ingressAllow,
    },
    {
      name: 'ingress certificate add',
      synopsis: 'give the ingress a certificate of your own',
      load: async () => (await import('../ingress/ingress-certificates.js')).certificateAdd,
    },
    {
      name: 'ingress certificate list',
      synopsis: 'list the certificates of the ingress',
      load: async () => (await import('../ingress/ingress-certificates.js')).certificateList,
    },
    {
      name: 'ingress certificate remove',
      synopsis: 'remove a certificate of your own',
      load: async () => (await import('../ingress/ingress-certificates.js')).certificateRemove,
    },
    {
      name: 'ingress disable',
      synopsis: 'stop serving the domains of a namespace',
      load: async () => (await import('../ingress/ingress-access.js')).ingressDisable,
    },
    {
      name: 'ingress enable',
      synopsis: 'serve the domains of a namespace with HTTPS',
      load: async () => (await import('../ingress/ingress-enable.js')).ingressEnable,
    },
    {
      name: 'ingress status',
      synopsis: 'show the settings of the ingress',
      load: async () => (await import('../ingress/ingress-status.js')).ingressStatus,
    },
  ],
};
