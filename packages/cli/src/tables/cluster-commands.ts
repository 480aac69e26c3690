import type { CommandEntry } from '../dispatch/command-entry.js';

/** Commands for nodes, servers and what jobs share. */
export const CLUSTER_COMMANDS: readonly CommandEntry[] = [
  {
    name: 'node meta read',
    synopsis: 'show the metadata of a node',
    load: async () => (await import('../node/node-meta.js')).nodeMetaRead,
  },
  {
    name: 'node pool init',
    synopsis: 'write an example of a node pool',
    load: async () => (await import('../node/node-pool-init.js')).nodePoolInit,
  },
  {
    name: 'plugin status',
    synopsis: 'list plugins for volumes, or show one',
    load: async () => (await import('../plugin/plugin-status.js')).pluginStatus,
  },
  {
    name: 'volume init',
    synopsis: 'write an example of a volume',
    load: async () => (await import('../volume/volume-init.js')).volumeInit,
  },
  ...(
    [
      ['apply', 'create or replace a namespace', 'namespaceApply'],
      ['delete', 'delete a namespace', 'namespaceDelete'],
      ['inspect', 'show a namespace as JSON', 'namespaceInspect'],
      ['list', 'list namespaces', 'namespaceList'],
      ['status', 'show a namespace', 'namespaceStatus'],
    ] as const
  ).map(([operation, synopsis, command]) => ({
    name: `namespace ${operation}`,
    synopsis,
    load: async () => (await import('../namespace/namespace.js'))[command],
  })),
  {
    name: 'node accept-region',
    synopsis: 'make nodes follow servers that have lost their state',
    load: async () => (await import('../node/node-accept-region.js')).nodeAcceptRegion,
  },
  {
    name: 'node config',
    synopsis: 'show or change the servers of a client agent',
    load: async () => (await import('../node/node-config.js')).nodeConfig,
  },
  {
    name: 'node drain',
    synopsis: 'move work off a node',
    load: async () => (await import('../node/node-drain.js')).nodeDrain,
  },
  {
    name: 'node eligibility',
    synopsis: 'allow or refuse new work on a node',
    load: async () => (await import('../node/node-eligibility.js')).nodeEligibility,
  },
  ...(
    [
      ['apply', 'create or replace a node pool', 'nodePoolApply'],
      ['delete', 'delete a node pool', 'nodePoolDelete'],
      ['info', 'show a node pool', 'nodePoolInfo'],
      ['jobs', 'list the jobs of a node pool', 'nodePoolJobs'],
      ['list', 'list node pools', 'nodePoolList'],
      ['nodes', 'list the nodes of a node pool', 'nodePoolNodes'],
    ] as const
  ).map(([operation, synopsis, command]) => ({
    name: `node pool ${operation}`,
    synopsis,
    load: async () => (await import('../node/node-pool.js'))[command],
  })),
  {
    name: 'node status',
    synopsis: 'list client nodes, or show one',
    load: async () => (await import('../node/node-status.js')).nodeStatus,
  },
  {
    name: 'server force-leave',
    synopsis: 'mark a failed server as left',
    load: async () => (await import('../server/server-force-leave.js')).serverForceLeave,
  },
  {
    name: 'server join',
    synopsis: 'join the gossip pools at the given addresses',
    load: async () => (await import('../server/server-join.js')).serverJoin,
  },
  {
    name: 'server members',
    synopsis: 'list the servers of the gossip pool and their leaders',
    load: async () => (await import('../server/server-members.js')).serverMembers,
  },
  {
    name: 'server suspicions',
    synopsis: 'list failure suspicions of the gossip pool',
    load: async () => (await import('../server/server-suspicions.js')).serverSuspicions,
  },
  ...(
    [
      ['get', 'show a variable', 'varGet'],
      ['list', 'list variables', 'varList'],
      ['purge', 'delete a variable', 'varPurge'],
      ['put', 'create or replace a variable', 'varPut'],
    ] as const
  ).map(([operation, synopsis, command]) => ({
    name: `var ${operation}`,
    synopsis,
    load: async () => (await import('../variable/variable.js'))[command],
  })),
  {
    name: 'var lock',
    synopsis: 'run a command while holding the lock of a variable',
    load: async () => (await import('../variable/variable-lock.js')).varLock,
  },
  {
    name: 'var init',
    synopsis: 'write an example of a variable',
    load: async () => (await import('../variable/variable-init.js')).varInit,
  },
  {
    name: 'volume claim delete',
    synopsis: 'delete a claim, so that its group may use another volume',
    load: async () => (await import('../volume/volume-claim.js')).volumeClaimDelete,
  },
  {
    name: 'volume claim list',
    synopsis: 'list the volumes that groups have claimed',
    load: async () => (await import('../volume/volume-claim.js')).volumeClaimList,
  },
  ...(
    [
      ['create', 'create a volume on a node', 'volumeCreate'],
      ['delete', 'delete a volume of a node', 'volumeDelete'],
      ['register', 'offer a folder of a node as a volume', 'volumeRegister'],
      ['status', 'list volumes of nodes, or show one', 'volumeStatus'],
    ] as const
  ).map(([operation, synopsis, command]) => ({
    name: `volume ${operation}`,
    synopsis,
    load: async () => (await import('../volume/volume.js'))[command],
  })),
];
