/** Every metric this package emits. */
export const STATE_METRICS = {
  /** Counter: transactions committed. */
  applied: 'raft.apply',
  /** Sample: time in milliseconds from passing a group of transactions to the engine until it acknowledges them. */
  commitMs: 'raft.commitTime',
  /** Sample: number of transactions per group commit. */
  groupSize: 'state.group_transactions',
  /** Counter: groups that the engine did not commit; label `code`. */
  failed: 'state.commit_failed',
  /** Gauge: index of the newest commit applied here. */
  appliedIndex: 'raft.appliedIndex',
  /** Gauge: rows that cannot be decoded; absent until there is one. */
  unreadableRows: 'state.unreadable_rows',
  /** Counters: this server gained, and lost, leadership. */
  leaderGained: 'raft.state.leader',
  leaderLost: 'raft.state.follower',
  /** Counter: retried calls to etcd; label `code`. */
  etcdRetries: 'state.etcd_retries',
  /** Counter: times the whole state was read again from etcd, because the changes in between were no longer available. */
  etcdResyncs: 'state.etcd_resyncs',
  /** Gauges: bytes in use in etcd's database, the size of its file, and its quota. */
  etcdUsed: 'state.etcd_used_bytes',
  etcdSize: 'state.etcd_size_bytes',
  etcdQuota: 'state.etcd_quota_bytes',
} as const;
