import type { Section } from './section.js';

/** The blocks that only servers read. */
export const SERVER_SECTIONS: readonly Section[] = [
  {
    block: 'server',
    opening: 'The server role. See [Servers](../operating/servers.md).',
    keys: {
      enabled: 'Runs the server role.',
      bootstrap_expect: [
        'Number of servers that must find each other before they form a new region.',
        'a single server',
      ],
      data_dir: ["Directory for the server's data.", '`server` in the top-level `data_dir`'],
      authoritative_region: [
        'The [region](../operating/regions.md) from which ACL policies, roles and global tokens are replicated.',
        "the server's own",
      ],
      raft_multiplier: 'Multiplies the time to detect a failed leader, if the servers run etcd themselves.',
      oidc_issuer: 'Issuer URL of [workload identities](../jobs/workload-identity.md); enables OIDC discovery.',
      enable_event_broker: 'Serves the event stream.',
      event_buffer_size: 'Minimum number of writes whose events can be replayed; at least 1024 are always kept.',
    },
  },
  {
    block: 'server',
    title: '`server`: gossip',
    opening:
      'Servers find each other and detect failures by gossip. Join addresses go either in `server_join` or in the older keys beside it, not in both.',
    keys: {
      encrypt:
        'Gossip [encryption key](../operating/certificates.md): 16, 24 or 32 bytes in base64; a keyring that the server has already stored takes precedence.',
      'server_join.retry_join':
        'Gossip addresses to try in the background until one answers, or [`exec=` and `provider=`](../operating/auto-join.md).',
      'server_join.retry_interval': 'Delay between those attempts.',
      'server_join.retry_max': ['Number of failed attempts after which the agent exits.', 'no limit'],
      'server_join.start_join': 'Gossip addresses to join at startup, which fails if none answers.',
      retry_join: 'Older form of `server_join.retry_join`.',
      retry_interval: ['Delay between attempts of the older `retry_join`.', '`server_join.retry_interval`'],
      retry_max: ['Number of attempts of the older `retry_join`.', 'no limit'],
      start_join: 'Older form of `server_join.start_join`.',
      rejoin_after_leave: 'Rejoins the last known members at startup, even after leaving gracefully.',
      gossip_profile: 'Timers of [failure detection](../internals/failure-detection.md).',
      open_gossip_pool: 'Admits members that are not servers to the gossip pool.',
      allow_anonymous_join: 'With ACLs, allows `/v1/agent/join` without `agent:write`, and logs a warning.',
    },
  },
  {
    block: 'server',
    title: '`server`: heartbeats',
    opening:
      'The leader gives each node a TTL of one to two times a base value, within which it must send a heartbeat.',
    keys: {
      min_heartbeat_ttl: 'Lowest base value.',
      max_heartbeats_per_second: 'Raises the base value in large regions, so that all nodes stay below this rate.',
      heartbeat_grace: 'Time beyond its TTL after which a silent node is marked down.',
      failover_heartbeat_ttl: 'Time that nodes have to reach a new leader; at least the longest TTL and its grace.',
    },
  },
  {
    block: 'server',
    title: '`server`: jobs and scheduling',
    opening: 'See [Scheduling](../concepts/scheduling.md).',
    keys: {
      num_schedulers: ['Number of scheduler workers, from 0 to the number of CPUs.', 'the number of CPUs'],
      enabled_schedulers: ['Job types that the workers process: `service`, `batch`, `system`, `sysbatch`.', 'all'],
      scheduler_threads:
        'Runs schedulers in one worker thread instead of the main thread, except with `-dev` and for small jobs in small regions.',
      job_default_priority: 'Priority of a job that sets `priority = 0`; as in Nomad, a job without the key gets 50.',
      job_max_priority: 'Highest priority that a job may have.',
      job_max_count: "Maximum sum of the counts of a job's groups; 0 disables the limit.",
      job_max_source_size: 'Largest job file that is stored with its job; a larger one is discarded with a warning.',
      job_tracked_versions: 'Number of versions of a job to keep, besides tagged ones.',
      deploy_query_rate_limit: 'Maximum number of times per second that the leader reads deployments to advance them.',
      'plan_rejection_tracker.enabled': 'Marks a node ineligible if too many plans for it are rejected.',
      'plan_rejection_tracker.node_threshold': 'Number of rejections at which that happens.',
      'plan_rejection_tracker.node_window': 'Period over which rejections are counted.',
    },
  },
  {
    block: 'server',
    title: '`server`: garbage collection',
    opening: 'The leader deletes finished objects once they are older than their threshold.',
    keys: {
      job_gc_interval: 'Interval between collections of jobs.',
      job_gc_threshold: 'Threshold for stopped jobs, and batch jobs that have ended.',
      eval_gc_threshold: 'Threshold for terminal evaluations and their allocations.',
      batch_eval_gc_threshold: 'The same for batch jobs.',
      deployment_gc_threshold: 'Threshold for finished deployments.',
      node_gc_threshold: 'Threshold for nodes that are down.',
      acl_token_gc_threshold: 'Threshold for expired ACL tokens.',
      root_key_gc_interval: 'Interval between checks for root keys to rotate or delete.',
      root_key_rotation_threshold: 'Age at which the active root key is replaced.',
      root_key_gc_threshold: 'Minimum time for which a root key is kept beyond that age.',
    },
  },
  {
    block: 'server.uploads',
    opening: 'Limits on the [local files](../jobs/uploads.md) of jobs. Those of the leader apply.',
    keys: {
      max_size: 'Size of one upload.',
      max_total_size: 'Size of all uploads of the region. Every server stores all of them.',
    },
  },
  {
    block: 'server.state',
    opening:
      "Where the region's state is stored. See [Servers](../operating/servers.md) and [Backups](../operating/backups.md).",
    keys: {
      engine: ['Storage engine.', '`etcd` if `bootstrap_expect` is above 1, else `lmdb`; `memory` with `-dev`'],
      secret_file:
        'File whose content encrypts the root keys in the state: at least 32 characters, the same on all servers of a region.',
      'backups.interval':
        'Interval at which each server saves a snapshot if the state has changed; `"0s"` turns this off.',
      'backups.keep': 'Number of those snapshots to keep.',
    },
  },
  {
    block: 'server.state.etcd',
    opening:
      'With the `etcd` engine, each server runs an etcd member of its own. To use an external etcd instead, set both `engine = "etcd"` and `addresses`. The files for TLS are read again for each connection.',
    keys: {
      program: 'Name or path of the etcd binary that the server runs.',
      peer_port: 'Port for the traffic between those members.',
      force_version: 'A version of that binary, such as `"3.6.5"`, to start even if the upgrade to it is refused.',
      addresses: 'Endpoints of an external etcd, each as `host:port`.',
      user: 'User name for an external etcd.',
      password: "That user's password.",
      ca_file: 'PEM file of the CA of an external etcd.',
      cert_file: 'PEM file of the client certificate for an external etcd.',
      key_file: "PEM file of that certificate's private key.",
      lease_ttl:
        'With an external etcd, how long a leader may be silent before it is replaced; at least `"1s"`. Raise it if machines or etcd pause for seconds.',
      prefix: "Prefix of all keys; the region's name is appended.",
      compact_after:
        'Age at which history is compacted, in the whole of etcd; at least `"10s"`, or `"0s"` to leave compaction to etcd.',
      quota:
        "Size limit of etcd's database; for an external etcd, its `--quota-backend-bytes`. Health checks warn at 80% of it, and a full region accepts no new data.",
    },
  },
  {
    block: 'server.default_scheduler_config',
    opening:
      'Initial values for a new region. From then on they are part of its state: change them with `steppe operator scheduler set-config`.',
    keys: {
      scheduler_algorithm: 'Whether placement prefers the fullest nodes or the emptiest.',
      memory_oversubscription_enabled: 'Lets tasks use memory up to their `memory_max`.',
      reject_job_registration: 'Rejects job registrations, except with a management token.',
      pause_eval_broker: 'Stops the processing of evaluations.',
      node_limit_for_feasibility_checks: [
        "Number of feasible nodes to compare for a group with affinities or spreads; never fewer than the group's count.",
        '`100`',
      ],
      'preemption_config.system_scheduler_enabled': 'Lets `system` jobs preempt allocations of lower priority.',
      'preemption_config.sysbatch_scheduler_enabled': 'The same for `sysbatch` jobs.',
      'preemption_config.batch_scheduler_enabled': 'The same for `batch` jobs.',
      'preemption_config.service_scheduler_enabled': 'The same for `service` jobs.',
      'safeguards.hold_csi_volumes': 'Has no effect, because the rule always applies. `false` is refused.',
      'safeguards.keep_mount_flags': 'The same.',
      'safeguards.halt_drains': 'The same.',
      'safeguards.halt_restarts': 'The same.',
      'safeguards.strict_namespaces': 'The same.',
    },
  },
  {
    block: 'server.client_introduction',
    opening: 'Which new nodes may register. See [Admitting nodes](../operating/node-admission.md).',
    keys: {
      enforcement: [
        'Whether a new node without an introduction token is accepted, accepted with a warning, or refused.',
        '`strict` with ACLs, otherwise `warn`',
      ],
      default_identity_ttl: 'Lifetime of an introduction token whose request names none.',
      max_identity_ttl: 'Longest lifetime that a request can get.',
    },
  },
  {
    block: 'server.search',
    opening:
      'Limits of fuzzy search. This block replaces the defaults as a whole, so set all four keys: an omitted one is `false` or `0`.',
    keys: {
      fuzzy_enabled: 'Enables `/v1/search/fuzzy`.',
      limit_query: 'Maximum number of matching objects of one kind to examine.',
      limit_results: 'Maximum number of results of one kind.',
      min_term_length: 'Minimum length of a search term.',
    },
  },
  {
    block: 'autopilot',
    opening:
      'Initial values for a new region. From then on they are part of its state: change them with `steppe operator autopilot set-config`.',
    keys: {
      cleanup_dead_servers: 'Removes a failed server when another one can take its place.',
      min_quorum: 'Number of voters below which no failed server is removed.',
      server_stabilization_time: 'How long a new server must be healthy before it becomes a voter.',
      last_contact_threshold: 'Time without contact to the leader after which a server is unhealthy.',
      max_trailing_logs: 'Number of writes by which a healthy server may trail the leader.',
    },
  },
];
