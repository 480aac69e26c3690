import type { CommandGroup } from '../shared/command-group.js';
import { objectKind } from '../shared/object-kind.js';

export const ALLOC_GROUP: CommandGroup = {
  synopses: { alloc: 'work with allocations' },
  commands: [
    {
      name: 'alloc checks',
      synopsis: 'show the health checks of an allocation',
      load: async () => (await import('./alloc-checks.js')).allocChecks,
    },
    {
      name: 'alloc exec',
      alias: 'exec',
      synopsis: 'run a command in a task',
      load: async () => (await import('./alloc-exec.js')).allocExec,
    },
    {
      name: 'alloc fs',
      alias: 'fs',
      synopsis: 'show files of an allocation',
      load: async () => (await import('./alloc-fs.js')).allocFs,
    },
    {
      name: 'alloc logs',
      alias: 'logs',
      synopsis: 'show the output of a task',
      load: async () => (await import('./alloc-logs.js')).allocLogs,
    },
    {
      name: 'alloc restart',
      synopsis: 'restart tasks of an allocation',
      load: async () => (await import('./alloc-tasks.js')).allocRestart,
    },
    {
      name: 'alloc signal',
      synopsis: 'send a signal to tasks of an allocation',
      load: async () => (await import('./alloc-tasks.js')).allocSignal,
    },
    {
      name: 'alloc status',
      legacyAlias: 'alloc-status',
      synopsis: 'show an allocation',
      load: async () => (await import('./alloc-status.js')).allocStatus,
    },
    {
      name: 'alloc stop',
      synopsis: 'stop an allocation',
      load: async () => (await import('./alloc-stop.js')).allocStop,
    },
    {
      name: 'port-forward',
      synopsis: 'forward local ports to an allocation or a job',
      load: async () => (await import('../port-forward/port-forward.js')).portForward,
    },
  ],
  kinds: [
    objectKind({
      name: 'allocation',
      isUuid: true,
      list: (client, query, options) => client.page('/v1/allocations', query, options),
      names: (allocs) => allocs.map(({ ID }) => ID),
      loadStatus: async () => (await import('./alloc-status.js')).allocStatus,
    }),
  ],
};
