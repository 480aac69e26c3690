import type { CommandEntry } from '../dispatch/command-entry.js';

const LOOKUPS = {
  heap: 'a heap profile',
  allocs: 'an allocation profile',
  goroutine: 'a profile of the threads and tasks',
  threadcreate: 'a thread profile',
  block: 'a profile of event loop stalls',
  mutex: 'the lock profile, which is always empty,',
} as const;

/** Commands for those who operate agents. */
export const OPERATOR_COMMANDS: readonly CommandEntry[] = [
  {
    name: 'check',
    synopsis: 'check for a monitoring program whether an agent works',
    load: async () => (await import('../agent/check.js')).check,
  },
  {
    name: 'operator api',
    synopsis: 'send any request to an agent',
    load: async () => (await import('../operator/operator-api.js')).operatorApi,
  },
  {
    name: 'operator client-state',
    synopsis: 'show what a client agent has stored',
    load: async () => (await import('../operator/client-state.js')).clientState,
  },
  {
    name: 'operator metrics',
    synopsis: 'show the metrics of an agent',
    load: async () => (await import('../operator/operator-metrics.js')).operatorMetrics,
  },
  {
    name: 'ui',
    synopsis: 'open the web interface in the browser',
    load: async () => (await import('../status/ui.js')).ui,
  },
  {
    name: 'agent-info',
    synopsis: 'show statistics and configuration of an agent',
    load: async () => (await import('../agent/agent-info.js')).agentInfo,
  },
  {
    name: 'audit verify',
    synopsis: 'check that an audit log has not been changed',
    load: async () => (await import('../audit/audit-verify.js')).auditVerify,
  },
  {
    name: 'gossip simulate',
    synopsis: 'simulate a gossip pool in virtual time',
    load: async () => (await import('../gossip/gossip-simulate.js')).gossipSimulate,
  },
  {
    name: 'monitor export',
    synopsis: 'export past logs of an agent, from its log file or the system journal',
    load: async () => (await import('../monitor/monitor-export.js')).monitorExport,
  },
  {
    name: 'monitor',
    synopsis: 'follow the logs of one or more agents',
    load: async () => (await import('../monitor/monitor.js')).monitor,
  },
  ...(
    [
      ['get-config', 'show the settings for servers', 'autopilotGetConfig'],
      ['health', 'show the health of the servers', 'autopilotHealth'],
      ['set-config', 'change the settings for servers', 'autopilotSetConfig'],
    ] as const
  ).map(([operation, synopsis, command]) => ({
    name: `operator autopilot ${operation}`,
    synopsis,
    load: async () => (await import('../operator/operator-autopilot.js'))[command],
  })),
  {
    name: 'operator debug',
    synopsis: 'capture logs, profiles and state of a cluster in one archive',
    load: async () => (await import('../operator/debug/operator-debug.js')).operatorDebug,
  },
  ...(
    [
      ['client-key', 'print the key for client agents', 'keyringClientKey'],
      ['generate', 'print a new gossip encryption key', 'keyringGenerate'],
      ['install', 'install a gossip encryption key in the pool', 'keyringInstall'],
      ['list', 'list the gossip encryption keys installed in the pool', 'keyringList'],
      ['remove', 'remove a gossip encryption key from the pool', 'keyringRemove'],
      ['rotate', 'replace the gossip encryption key of the pool, in phases', 'keyringRotate'],
      ['use', 'make an installed gossip key the primary key', 'keyringUse'],
    ] as const
  ).map(([operation, synopsis, command]) => ({
    name: `operator gossip keyring ${operation}`,
    synopsis,
    load: async () => (await import('../operator/gossip-keyring.js'))[command],
  })),
  ...(
    [
      ['list-peers', 'list the servers that share the state', 'raftListPeers'],
      ['remove-peer', 'remove a server from the storage', 'raftRemovePeer'],
      ['transfer-leadership', 'let another server lead the region', 'raftTransferLeadership'],
    ] as const
  ).map(([operation, synopsis, command]) => ({
    name: `operator raft ${operation}`,
    synopsis,
    load: async () => (await import('../operator/operator-raft.js'))[command],
  })),
  {
    name: 'operator raft recover',
    synopsis: 'continue after the majority of the servers is lost',
    load: async () => (await import('../operator/raft-recover.js')).raftRecover,
  },
  ...(
    [
      ['list', 'list the keys that encrypt variables and sign tokens', 'rootKeyList'],
      ['remove', 'delete an old root key', 'rootKeyRemove'],
      ['rotate', 'create a new root key', 'rootKeyRotate'],
    ] as const
  ).map(([operation, synopsis, command]) => ({
    name: `operator root keyring ${operation}`,
    synopsis,
    load: async () => (await import('../operator/root-keyring.js'))[command],
  })),
  ...(
    [
      ['get-config', 'show the scheduler configuration', 'schedulerGetConfig'],
      ['set-config', 'change the scheduler configuration', 'schedulerSetConfig'],
    ] as const
  ).map(([operation, synopsis, command]) => ({
    name: `operator scheduler ${operation}`,
    synopsis,
    load: async () => (await import('../operator/operator-scheduler.js'))[command],
  })),
  {
    name: 'operator snapshot inspect',
    synopsis: 'verify a snapshot file and show its contents',
    load: async () => (await import('../operator/snapshot-inspect.js')).snapshotInspect,
  },
  {
    name: 'operator snapshot restore',
    synopsis: 'replace the state of the region with a snapshot file',
    load: async () => (await import('../operator/snapshot-restore.js')).snapshotRestore,
  },
  {
    name: 'operator snapshot save',
    synopsis: 'save the state of the region to a file',
    load: async () => (await import('../operator/snapshot-save.js')).snapshotSave,
  },
  ...(
    [
      ['cpu', 'a CPU profile', async () => (await import('../profile/profile-capture.js')).profileCpu],
      ...(['heap', 'allocs', 'goroutine', 'threadcreate', 'block', 'mutex'] as const).map(
        (name) =>
          [
            name,
            LOOKUPS[name],
            async () => (await import('../profile/profile-capture.js')).lookupProfile(name),
          ] as const,
      ),
      ['trace', 'a trace', async () => (await import('../profile/profile-capture.js')).profileTrace],
    ] as const
  ).map(([kind, what, load]) => ({ name: `profile ${kind}`, synopsis: `save ${what} of an agent to a file`, load })),
  {
    name: 'profile diff',
    synopsis: 'compare two saved profiles',
    load: async () => (await import('../profile/profile-diff.js')).profileDiff,
  },
  {
    name: 'system gc',
    synopsis: 'delete objects that are no longer needed',
    load: async () => (await import('../system/system.js')).systemGc,
  },
  {
    name: 'system reconcile summaries',
    synopsis: 'recompute job summaries',
    load: async () => (await import('../system/system.js')).systemReconcileSummaries,
  },
];
