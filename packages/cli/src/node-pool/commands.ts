import type { CommandGroup } from '../shared/command-group.js';
import { objectKind } from '../shared/object-kind.js';

export const NODE_POOL_GROUP: CommandGroup = {
  synopses: { 'node pool': 'manage node pools' },
  commands: [
    {
      name: 'node pool apply',
      synopsis: 'create or replace a node pool',
      load: async () => (await import('./node-pool.js')).nodePoolApply,
    },
    {
      name: 'node pool delete',
      synopsis: 'delete a node pool',
      load: async () => (await import('./node-pool.js')).nodePoolDelete,
    },
    {
      name: 'node pool info',
      synopsis: 'show a node pool',
      load: async () => (await import('./node-pool.js')).nodePoolInfo,
    },
    {
      name: 'node pool init',
      synopsis: 'write an example node pool specification',
      load: async () => (await import('./node-pool-init.js')).nodePoolInit,
    },
    {
      name: 'node pool jobs',
      synopsis: 'list the jobs of a node pool',
      load: async () => (await import('./node-pool.js')).nodePoolJobs,
    },
    {
      name: 'node pool list',
      synopsis: 'list node pools',
      load: async () => (await import('./node-pool.js')).nodePoolList,
    },
    {
      name: 'node pool nodes',
      synopsis: 'list the nodes of a node pool',
      load: async () => (await import('./node-pool.js')).nodePoolNodes,
    },
  ],
  kinds: [
    objectKind({
      name: 'node pool',
      isUuid: false,
      list: (client, query, options) => client.page('/v1/node/pools', query, options),
      names: (pools) => pools.map(({ Name }) => Name),
      loadStatus: async () => (await import('./node-pool.js')).nodePoolInfo,
    }),
  ],
};
