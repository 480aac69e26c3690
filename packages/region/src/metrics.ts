/** Gauges of this package, measured by `RegionMetrics`. */
export const REGION_METRICS = {
  /** Nodes whose heartbeats this server waits for; 0 unless it is the leader. */
  heartbeatActive: 'nomad.heartbeat.active',
  /** The latest index, under the names of Nomad's Raft metrics. */
  lastIndex: 'raft.lastIndex',
  snapshotIndex: 'state.snapshotIndex',
  /** Servers that share the region's state. */
  peers: 'raft.peers',
  /** Time for which changes may be missing from the automatic snapshots, and the time between those. */
  backupAge: 'state.backup_age_seconds',
  backupInterval: 'state.backup_interval_seconds',

  // Only on the leader.

  /** Whether all servers are healthy, and how many more may fail. */
  serversHealthy: 'nomad.autopilot.healthy',
  failureTolerance: 'nomad.autopilot.failure_tolerance',
  /** Seconds between the fastest and the slowest clock of the servers. */
  clockSkew: 'nomad.autopilot.clock_skew_seconds',

  /** Jobs by status: there is one for `pending`, `running` and `dead`. */
  jobStatus: 'nomad.job_status',
  /** 1 for the current health of a job; labels `job`, `namespace` and `status`. */
  jobHealth: 'nomad.job_health',
  /** Allocations of a group by status, such as `.running`; labels `job`, `namespace` and `task_group`. */
  jobSummary: 'nomad.job_summary',
  /** Resources that blocked evaluations wait for: MHz and MiB; labels `job` and `namespace`. */
  blockedJobCpu: 'nomad.blocked_evals.job.cpu',
  blockedJobMemory: 'nomad.blocked_evals.job.memory',
  /** The same by the nodes that are full; labels `datacenter`, `node_class` and `node_pool`. */
  blockedCpu: 'nomad.blocked_evals.cpu',
  blockedMemory: 'nomad.blocked_evals.memory',
} as const;

/** Counters of `NodeAdmission`. */
export const ADMISSION_METRICS = {
  /** Registrations that lack a valid introduction, whether they were refused or not. */
  violations: 'nomad.client.introduction_violation_num',
} as const;

/** Gauges of `LastBackup`; only on the leader. */
export const BACKUP_METRICS = {
  age: 'nomad.backup.age_seconds',
} as const;

export const UPLOAD_METRICS = {
  bytes: 'uploads.bytes',
  missing: 'uploads.missing',
} as const;
