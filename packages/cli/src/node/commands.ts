import type { CommandGroup } from '../shared/command-group.js';
import { objectKind } from '../shared/object-kind.js';

export const NODE_GROUP: CommandGroup = {
  synopses: {
    node: 'work with client nodes',
    'node identity': 'show and renew the identities of nodes',
    'node intro': 'admit new nodes',
    'node meta': 'show and change the metadata of nodes',
  },
  commands: [
    {
      name: 'node accept-region',
      synopsis: 'make nodes follow servers that have lost their state',
      load: async () => (await import('./node-accept-region.js')).nodeAcceptRegion,
    },
    {
      name: 'node config',
      legacyAlias: 'client-config',
      synopsis: 'show or change the servers of a client agent',
      load: async () => (await import('./node-config.js')).nodeConfig,
    },
    {
      name: 'node drain',
      legacyAlias: 'node-drain',
      synopsis: 'migrate allocations off a node',
      load: async () => (await import('./node-drain.js')).nodeDrain,
    },
    {
      name: 'node eligibility',
      synopsis: 'mark a node eligible or ineligible for scheduling',
      load: async () => (await import('./node-eligibility.js')).nodeEligibility,
    },
    {
      name: 'node evict',
      synopsis: "end a machine's access, and list the secrets it could read",
      load: async () => (await import('./node-evict.js')).nodeEvict,
    },
    {
      name: 'node identity get',
      synopsis: 'show the claims of the identity of a node',
      load: async () => (await import('./node-identity.js')).nodeIdentityGet,
    },
    {
      name: 'node identity renew',
      synopsis: 'make a node renew its identity',
      load: async () => (await import('./node-identity.js')).nodeIdentityRenew,
    },
    {
      name: 'node intro create',
      synopsis: 'create an introduction token for new nodes',
      load: async () => (await import('./node-intro.js')).nodeIntroCreate,
    },
    {
      name: 'node meta apply',
      synopsis: 'change the metadata of a running node',
      load: async () => (await import('./node-meta.js')).nodeMetaApply,
    },
    {
      name: 'node meta read',
      synopsis: 'show the metadata of a node',
      load: async () => (await import('./node-meta.js')).nodeMetaRead,
    },
    {
      name: 'node status',
      legacyAlias: 'node-status',
      synopsis: 'list client nodes, or show one',
      load: async () => (await import('./node-status.js')).nodeStatus,
    },
  ],
  kinds: [
    objectKind({
      name: 'node',
      isUuid: true,
      list: (client, query, options) => client.page('/v1/nodes', query, options),
      names: (nodes) => nodes.map(({ ID }) => ID),
      byName: {
        list: async (...args) => (await import('./node-lookup.js')).fetchNodeNames(...args),
        ids: async (...args) =>
          (await (await import('./node-lookup.js')).findMatchingNodes(...args)).map(({ ID }) => ID),
      },
      loadStatus: async () => (await import('./node-status.js')).nodeStatus,
    }),
  ],
};
