import type { CommandGroup } from '../shared/command-group.js';
import { objectKind } from '../shared/object-kind.js';

export const OPERATOR_GROUP: CommandGroup = {
  synopses: {
    operator: 'tools for cluster operators',
    'operator autopilot': 'inspect and configure autopilot',
    'operator gossip': 'work with the gossip pool',
    'operator gossip keyring': 'manage the keys that encrypt gossip',
    'operator raft': 'manage the Raft peers of the region',
    'operator root': 'work with root keys',
    'operator root keyring': 'manage the keys that encrypt variables and sign workload identities',
    'operator scheduler': 'show or change the scheduler configuration',
    'operator snapshot': 'save, restore and inspect the state of a region',
  },
  commands: [
    {
      name: 'operator api',
      synopsis: 'send any request to an agent',
      load: async () => (await import('./operator-api.js')).operatorApi,
    },
    {
      name: 'operator autopilot get-config',
      synopsis: 'show the autopilot configuration',
      load: async () => (await import('./operator-autopilot.js')).autopilotGetConfig,
    },
    {
      name: 'operator autopilot health',
      synopsis: 'show the health of the servers',
      load: async () => (await import('./operator-autopilot.js')).autopilotHealth,
    },
    {
      name: 'operator autopilot set-config',
      synopsis: 'change the autopilot configuration',
      load: async () => (await import('./operator-autopilot.js')).autopilotSetConfig,
    },
    {
      name: 'operator client-state',
      synopsis: 'show what a client agent has stored',
      load: async () => (await import('./client-state.js')).clientState,
    },
    {
      name: 'operator debug',
      legacyAlias: 'debug',
      synopsis: 'capture logs, profiles and state of a cluster in one archive',
      load: async () => (await import('./debug/operator-debug.js')).operatorDebug,
    },
    {
      name: 'operator gossip keyring client-key',
      synopsis: 'print the key for client agents',
      load: async () => (await import('./gossip-keyring.js')).keyringClientKey,
    },
    {
      name: 'operator gossip keyring generate',
      synopsis: 'print a new gossip encryption key',
      load: async () => (await import('./gossip-keyring.js')).keyringGenerate,
    },
    {
      name: 'operator gossip keyring install',
      synopsis: 'install a gossip encryption key in the pool',
      load: async () => (await import('./gossip-keyring.js')).keyringInstall,
    },
    {
      name: 'operator gossip keyring list',
      synopsis: 'list the gossip encryption keys installed in the pool',
      load: async () => (await import('./gossip-keyring.js')).keyringList,
    },
    {
      name: 'operator gossip keyring remove',
      synopsis: 'remove a gossip encryption key from the pool',
      load: async () => (await import('./gossip-keyring.js')).keyringRemove,
    },
    {
      name: 'operator gossip keyring rotate',
      synopsis: 'replace the gossip encryption key of the pool, in phases',
      load: async () => (await import('./gossip-keyring.js')).keyringRotate,
    },
    {
      name: 'operator gossip keyring use',
      synopsis: 'make an installed gossip key the primary key',
      load: async () => (await import('./gossip-keyring.js')).keyringUse,
    },
    {
      name: 'operator metrics',
      synopsis: 'show the metrics of an agent',
      load: async () => (await import('./operator-metrics.js')).operatorMetrics,
    },
    {
      name: 'operator raft list-peers',
      synopsis: 'list the Raft peers',
      load: async () => (await import('./operator-raft.js')).raftListPeers,
    },
    {
      name: 'operator raft recover',
      synopsis: 'recover from a loss of quorum',
      load: async () => (await import('./raft-recover.js')).raftRecover,
    },
    {
      name: 'operator raft remove-peer',
      synopsis: 'remove a server from the peer set',
      load: async () => (await import('./operator-raft.js')).raftRemovePeer,
    },
    {
      name: 'operator raft transfer-leadership',
      synopsis: 'transfer leadership to another server',
      load: async () => (await import('./operator-raft.js')).raftTransferLeadership,
    },
    {
      name: 'operator root keyring list',
      synopsis: 'list the keys that encrypt variables and sign workload identities',
      load: async () => (await import('./root-keyring.js')).rootKeyList,
    },
    {
      name: 'operator root keyring remove',
      synopsis: 'delete an old root key',
      load: async () => (await import('./root-keyring.js')).rootKeyRemove,
    },
    {
      name: 'operator root keyring rotate',
      synopsis: 'create a new root key',
      load: async () => (await import('./root-keyring.js')).rootKeyRotate,
    },
    {
      name: 'operator scheduler get-config',
      synopsis: 'show the scheduler configuration',
      load: async () => (await import('./operator-scheduler.js')).schedulerGetConfig,
    },
    {
      name: 'operator scheduler set-config',
      synopsis: 'change the scheduler configuration',
      load: async () => (await import('./operator-scheduler.js')).schedulerSetConfig,
    },
    {
      name: 'operator snapshot inspect',
      synopsis: 'verify a snapshot file and show its contents',
      load: async () => (await import('./snapshot-inspect.js')).snapshotInspect,
    },
    {
      name: 'operator snapshot restore',
      synopsis: 'replace the state of the region with a snapshot file',
      load: async () => (await import('./snapshot-restore.js')).snapshotRestore,
    },
    {
      name: 'operator snapshot save',
      synopsis: 'save the state of the region to a file',
      load: async () => (await import('./snapshot-save.js')).snapshotSave,
    },
  ],
  kinds: [
    objectKind({
      name: 'key id',
      isUuid: true,
      list: (client, _query, options) => client.page('/v1/operator/keyring/keys', {}, options),
      names: (keys) => keys.map(({ KeyID }) => KeyID),
    }),
    objectKind({
      name: 'server id',
      isUuid: true,
      list: (client, _query, options) => client.page('/v1/operator/raft/configuration', {}, options),
      names: ({ Servers }) => Servers.map(({ ID }) => ID),
    }),
  ],
};
