import { LOG_LEVELS } from '@steppe/runtime';
import { ARTIFACT_SETTINGS } from './artifact-settings.js';
import { CONSUL_KEYLESS, CONSUL_SETTINGS } from './consul-settings.js';
import { DNS_SETTINGS, SERVICE_DISCOVERY_SETTINGS } from './discovery-settings.js';
import { DRAIN_SETTINGS } from './drain-settings.js';
import { DRIVER_SETTINGS } from './driver-settings.js';
import { ARTIFACT, CONTENT_SECURITY_POLICY, REPORTING, TEMPLATE } from './free-defaults.js';
import { DISK_PRESSURE_SETTINGS } from './disk-pressure-settings.js';
import { OTLP_SETTINGS } from './otlp-settings.js';
import { ROLLING_RESTART_SETTINGS } from './rolling-restart-settings.js';
import { TEMPLATE_SETTINGS } from './template-settings.js';
import { VAULT_KEYLESS, VAULT_SETTINGS } from './vault-settings.js';
import {
  block,
  bool,
  duration,
  free,
  int,
  namedBlocks,
  noEffect,
  nullableBool,
  nullableInt,
  secret,
  size,
  string,
  stringMap,
  strings,
  type ConfigOf,
} from './field.js';

const TLS_VERSIONS = ['tls12', 'tls13'];
/** Limits are validated at startup with their own messages; zero disables a limit. */
const LIMIT_DURATION = { wireText: true, min: -Infinity, zeroCounts: true };
const LIMIT_COUNT = { min: -Infinity, zeroCounts: true };
const OVERLOAD = { wire: false, reload: true } as const;
const PORT = { min: 1, max: 65_535 };
const OPEN = { isOpen: true };
const FRACTIONAL = { isFractional: true };

/** Maximum number of concurrent streams of a kind, per token and in total. */
const streamLimits = { max_per_token: int(64, { min: 1 }), max_total: int(512, { min: 1 }) };

const addresses = { http: string('', { wire: 'HTTP' }), rpc: string('', { wire: 'RPC' }), serf: string() };

const serverJoin = {
  start_join: strings('replace'),
  retry_join: strings('replace', { isNeverNull: true }),
  retry_max: int(0, { wire: 'RetryMaxAttempts' }),
  retry_interval: duration('30s'),
};

/** Steppe only: limits of the files that jobs carry, for one upload and for the region. */
const uploads = { max_size: size('2GiB'), max_total_size: size('20GiB') };

/** Steppe only: storage of the region's state. */
const state = {
  /** Default: `memory` without a data directory, `etcd` for several servers, otherwise `lmdb`. */
  engine: string('', { oneOf: ['memory', 'lmdb', 'etcd'] }),
  /** Its content encrypts the region's root keys in the state. */
  secret_file: string(),
  /** Snapshots that every server saves below its data directory. */
  backups: block({ interval: duration('1h', { zeroCounts: true }), keep: int(3, { min: 1 }) }),
  etcd: block({
    /** Addresses of an external etcd. Without them, each server runs an etcd member itself. */
    addresses: strings('replace'),
    /** Name or path of the etcd binary. */
    program: string('etcd'),
    /** An etcd version, such as `3.6.5`, that is started even if the upgrade to it is unsafe or unknown. */
    force_version: string(),
    /** The etcd peer port. */
    peer_port: int(4_649, PORT),
    /** The name of the region is appended, so regions never share keys. */
    prefix: string('/steppe'),
    user: string(),
    password: secret(),
    ca_file: string(),
    cert_file: string(),
    key_file: string(),
    lease_ttl: duration('4s'),
    /** How much history watches can replay; 0 leaves compaction to etcd. */
    compact_after: duration('1m', { zeroCounts: true }),
    /** The value of etcd's `--quota-backend-bytes`. */
    quota: size('2GiB'),
  }),
};

const server = {
  enabled: bool(),
  bootstrap_expect: int(),
  data_dir: string(),
  authoritative_region: string(),
  raft_protocol: noEffect(int(3, { min: 3, max: 3 })),
  /** Scales the election timeout, if servers run etcd themselves. */
  raft_multiplier: int(1, { min: 1, max: 10, nullByDefault: true }),
  num_schedulers: nullableInt({ reload: true }),
  enabled_schedulers: strings('append', { reload: true }),
  encrypt: secret({ wire: false }),
  /** Legacy setting; the gossip protocol version cannot be chosen. */
  protocol_version: noEffect(int(0, { wire: false })),
  server_join: block(serverJoin),
  start_join: strings('append', { isNeverNull: true }),
  retry_join: strings('append', { isNeverNull: true }),
  retry_max: int(0, { wire: 'RetryMaxAttempts' }),
  retry_interval: duration(),
  rejoin_after_leave: bool(),
  heartbeat_grace: duration('10s'),
  min_heartbeat_ttl: duration('10s'),
  max_heartbeats_per_second: int(50, { ...FRACTIONAL, min: 1 }),
  failover_heartbeat_ttl: duration('5m'),
  node_gc_threshold: duration('24h', { wireText: true }),
  job_gc_interval: duration('5m', { wireText: true }),
  job_gc_threshold: duration('4h', { wireText: true }),
  eval_gc_threshold: duration('1h', { wireText: true }),
  batch_eval_gc_threshold: duration('24h', { wireText: true }),
  deployment_gc_threshold: duration('1h', { wireText: true }),
  csi_volume_claim_gc_interval: noEffect(duration('5m', { wireText: true })),
  csi_volume_claim_gc_threshold: noEffect(duration('5m', { wireText: true })),
  csi_plugin_gc_threshold: noEffect(duration('1h', { wireText: true })),
  acl_token_gc_threshold: duration('1h', { wireText: true }),
  root_key_gc_interval: duration('10m', { wireText: true }),
  root_key_gc_threshold: duration('1h', { wireText: true }),
  root_key_rotation_threshold: duration('720h', { wireText: true }),
  plan_rejection_tracker: block({ enabled: bool(), node_threshold: int(100), node_window: duration('5m') }),
  plan_apply_pipeline: noEffect(int(1)),
  enable_event_broker: nullableBool(true),
  event_buffer_size: int(100),
  search: block(
    { fuzzy_enabled: nullableBool(true), limit_query: int(20), limit_results: int(100), min_term_length: int(2) },
    { ...OPEN, merge: 'whole' },
  ),
  job_default_priority: int(50, { min: 1, max: 32_766, nullByDefault: true }),
  job_max_priority: int(100, { min: 100, max: 32_766, nullByDefault: true }),
  job_max_count: int(50_000, { nullByDefault: true, zeroCounts: true }),
  job_max_source_size: size('1M'),
  job_tracked_versions: int(6),
  deploy_query_rate_limit: int(100, { ...FRACTIONAL, wire: 'DeploymentQueryRateLimit' }),
  start_timeout: noEffect(duration('30s', { wireText: true })),
  oidc_issuer: string(),
  raft_logstore: noEffect(
    block(
      { backend: string('boltdb', { oneOf: ['boltdb', 'wal'] }) },
      { ...OPEN, wire: 'RaftLogStoreConfig', nullByDefault: true },
    ),
  ),
  raft_boltdb: noEffect(free({ wire: 'RaftBoltConfig' })),
  raft_snapshot_threshold: noEffect(int(0, { reload: true, nullByDefault: true })),
  raft_snapshot_interval: noEffect(duration('0s', { reload: true, wireText: true, nullByDefault: true })),
  raft_trailing_logs: noEffect(int(0, { reload: true, nullByDefault: true })),
  client_introduction: block({
    /** The default is `strict` with ACLs, and `warn` without them. */
    enforcement: string('', { oneOf: ['none', 'warn', 'strict'] }),
    default_identity_ttl: duration('5m'),
    max_identity_ttl: duration('30m'),
  }),
  /** Initial settings of a new region; afterwards they are part of its state. */
  default_scheduler_config: block(
    {
      scheduler_algorithm: string('binpack', { oneOf: ['binpack', 'spread'] }),
      memory_oversubscription_enabled: bool(),
      reject_job_registration: bool(),
      pause_eval_broker: bool(),
      node_limit_for_feasibility_checks: int(),
      preemption_config: block({
        system_scheduler_enabled: nullableBool(true),
        sysbatch_scheduler_enabled: bool({ wire: 'SysBatchSchedulerEnabled' }),
        batch_scheduler_enabled: bool(),
        service_scheduler_enabled: bool(),
      }),
      /** Steppe only: these settings accept no other value than true. */
      safeguards: block(
        {
          hold_csi_volumes: nullableBool(true),
          keep_mount_flags: nullableBool(true),
          halt_drains: nullableBool(true),
          halt_restarts: nullableBool(true),
          strict_namespaces: nullableBool(true),
        },
        { wire: false },
      ),
    },
    { ...OPEN, nullByDefault: true },
  ),
  license_path: noEffect(string()),
  license_env: noEffect(secret()),
  non_production: noEffect(bool()),
  non_voting_server: noEffect(bool()),
  redundancy_zone: noEffect(string()),
  upgrade_version: noEffect(string()),
  /** Steppe only: allows members that are not servers to join the gossip pool. */
  open_gossip_pool: bool({ wire: false }),
  state: block(state, { wire: false }),
  uploads: block(uploads, { wire: false }),
  /** Steppe only: timers of the gossip pool. */
  gossip_profile: string('server', { oneOf: ['server', 'lan', 'wan', 'local'], wire: false }),
  /**
   * Steppe only: with ACLs on, `join` without the `agent:write` permission still works and logs a warning, as in Nomad.
   */
  allow_anonymous_join: bool({ wire: false }),
  /** Steppe only: whether schedulers run in threads. In dev mode, they never do. */
  scheduler_threads: nullableBool(true, { wire: false }),
};

const client = {
  enabled: bool(),
  state_dir: string(),
  alloc_dir: string(),
  alloc_mounts_dir: noEffect(string()),
  servers: strings('append'),
  /** Clients retry their servers until one responds. */
  server_join: block({
    start_join: noEffect(serverJoin.start_join),
    retry_join: serverJoin.retry_join,
    retry_max: noEffect(serverJoin.retry_max),
    retry_interval: noEffect(serverJoin.retry_interval),
  }),
  node_class: string(),
  node_pool: string('default'),
  meta: stringMap(),
  options: stringMap(),
  chroot_env: stringMap(),
  network_interface: string(),
  network_speed: int(),
  preferred_address_family: string('', { oneOf: ['ipv4', 'ipv6'] }),
  cpu_total_compute: int(0, { wire: 'CpuCompute' }),
  cpu_disable_dmidecode: noEffect(bool()),
  memory_total_mb: int(0, { wire: 'MemoryMB' }),
  disk_total_mb: int(),
  disk_free_mb: int(),
  reservable_cores: string(),
  max_kill_timeout: duration('30s', { wireText: true }),
  /** Steppe only: an update pulls the new images before it stops the allocation that it replaces on this node. */
  prefetch_images: nullableBool(true, { wire: false }),
  min_dynamic_port: int(20_000, PORT),
  max_dynamic_port: int(32_000, PORT),
  client_min_port: noEffect(int(14_000, PORT)),
  client_max_port: noEffect(int(14_512, PORT)),
  reserved: block({
    cpu: int(0, { wire: 'CPU' }),
    memory: int(0, { wire: 'MemoryMB' }),
    disk: int(0, { wire: 'DiskMB' }),
    cores: string(),
    reserved_ports: string(),
  }),
  gc_interval: duration('1m'),
  gc_parallel_destroys: noEffect(int(2)),
  gc_disk_usage_threshold: int(80, FRACTIONAL),
  gc_inode_usage_threshold: int(70, FRACTIONAL),
  gc_max_allocs: int(50),
  gc_volumes_on_node_gc: bool(),
  /** Steppe only: this setting accepts no other value than true. */
  hold_host_volumes: nullableBool(true, { wire: false }),
  /** Steppe only: what the node does when its disk is nearly full. */
  disk_pressure: block(DISK_PRESSURE_SETTINGS, { wire: false }),
  no_host_uuid: noEffect(nullableBool(true)),
  default_ineligible: bool(),
  disable_remote_exec: bool(),
  template: free({ ...OPEN, wire: 'TemplateConfig', shown: TEMPLATE, contents: TEMPLATE_SETTINGS }),
  artifact: free({ ...OPEN, shown: ARTIFACT, contents: ARTIFACT_SETTINGS }),
  host_volume: namedBlocks({ path: string(), read_only: bool() }, { wire: 'HostVolumes' }),
  host_volumes_dir: string(),
  host_volume_plugin_dir: noEffect(string()),
  host_network: namedBlocks(
    { cidr: string('', { wire: 'CIDR' }), interface: string(), reserved_ports: string() },
    { ...OPEN, wire: 'HostNetworks', nullByDefault: true },
  ),
  cni_path: string(),
  cni_config_dir: string(),
  bridge_network_name: string(),
  bridge_network_subnet: string(),
  bridge_network_subnet_ipv6: noEffect(string('', { wire: 'BridgeNetworkSubnetIPv6' })),
  bridge_network_hairpin_mode: noEffect(bool()),
  cgroup_parent: string(),
  // The kernel accepts no higher limits.
  task_pids_limit: int(0, { min: -1, max: 2 ** 22, wire: false }),
  total_pids_limit: int(0, { min: -1, max: 2 ** 22, wire: false }),
  bind_wildcard_default_host_network: nullableBool(true),
  nomad_service_discovery: nullableBool(true),
  drain_on_shutdown: free({ ...OPEN, wire: 'Drain', contents: DRAIN_SETTINGS }),
  fingerprint: noEffect(free({ wire: 'Fingerprinters', reload: true })),
  node_max_allocs: int(),
  common_plugin_dir: string(),
  intro_token: secret(),
  /** Steppe only: authenticates a client agent without TLS. Several keys are separated by commas. */
  key: secret({ wire: false, reload: true }),
  /** Steppe only: restarts for changed templates and tokens take turns within their group. */
  rolling_restart: block(ROLLING_RESTART_SETTINGS, { wire: false }),
  /** Legacy setting. */
  stats: noEffect(block({ data_points: int(), collection_interval: duration() }, { wire: false })),
  users: noEffect(
    block(
      {
        dynamic_user_min: int(80_000, { wire: 'MinDynamicUser' }),
        dynamic_user_max: int(89_999, { wire: 'MaxDynamicUser' }),
      },
      OPEN,
    ),
  ),
};

const tls = {
  http: bool({ wire: 'EnableHTTP', reload: true }),
  rpc: bool({ wire: 'EnableRPC', reload: true }),
  verify_server_hostname: nullableBool(true, { reload: true }),
  verify_https_client: bool({ reload: true }),
  ca_file: string('', { wire: 'CAFile', reload: true }),
  cert_file: string('', { reload: true }),
  key_file: string('', { reload: true }),
  /** Steppe only: the agent replaces `cert_file` when half of its lifetime has passed. */
  auto_renew: bool({ wire: false, reload: true }),
  /** Steppe only: with the key of a CA in `ca_file`, a server issues certificates. */
  ca_key_file: string('', { wire: false, reload: true }),
  /** Certificates count in whole seconds, so a shorter one could have expired when it is issued. */
  certificate_ttl: duration('2160h', { wire: false, reload: true, min: 2_000 }),
  rpc_upgrade_mode: noEffect(bool({ reload: true })),
  tls_min_version: string('tls12', { oneOf: TLS_VERSIONS, wire: 'TLSMinVersion', reload: true }),
  tls_cipher_suites: string('', { wire: 'TLSCipherSuites', reload: true }),
  tls_prefer_server_cipher_suites: noEffect(bool({ wire: false })),
};

const telemetry = {
  collection_interval: duration('1s', { wireText: true, min: 1 }),
  in_memory_collection_interval: duration('10s', { wireText: true, min: 1 }),
  in_memory_retention_period: noEffect(duration('1m', { wireText: true, min: 1 })),
  prometheus_metrics: bool(),
  /** Steppe only: with ACLs, `/v1/metrics` requires `agent:read`. */
  require_acl: nullableBool(true, { wire: false }),
  publish_allocation_metrics: bool(),
  publish_node_metrics: bool(),
  disable_hostname: bool(),
  use_node_name: bool(),
  disable_dispatched_job_summary_metrics: bool(),
  disable_quota_utilization_metrics: noEffect(bool()),
  disable_rpc_rate_metrics_labels: noEffect(bool({ wire: 'DisableRPCRateMetricsLabels' })),
  disable_allocation_hook_metrics: noEffect(nullableBool(false)),
  include_alloc_metadata_in_metrics: bool(),
  allowed_metadata_keys_in_metrics: strings('append'),
  filter_default: nullableBool(true, { nullByDefault: true }),
  prefix_filter: strings('replace'),
  statsite_address: string('', { wire: 'StatsiteAddr' }),
  statsd_address: string('', { wire: 'StatsdAddr' }),
  datadog_address: string('', { wire: 'DataDogAddr' }),
  datadog_tags: strings('replace', { wire: 'DataDogTags' }),
  circonus_api_token: noEffect(secret()),
  circonus_api_app: noEffect(string()),
  circonus_api_url: noEffect(string()),
  circonus_submission_interval: noEffect(string()),
  circonus_submission_url: noEffect(string('', { wire: 'CirconusCheckSubmissionURL' })),
  circonus_check_id: noEffect(string()),
  circonus_check_force_metric_activation: noEffect(string()),
  circonus_check_instance_id: noEffect(string()),
  circonus_check_search_tag: noEffect(string()),
  circonus_check_tags: noEffect(string()),
  circonus_check_display_name: noEffect(string()),
  circonus_broker_id: noEffect(string()),
  circonus_broker_select_tag: noEffect(string()),
};

const UI = {
  enabled: nullableBool(true),
  show_cli_hints: nullableBool(true, { wire: 'ShowCLIHints' }),
  content_security_policy: noEffect(free({ shown: CONTENT_SECURITY_POLICY })),
  consul: block({ ui_url: string('', { wire: 'BaseUIURL' }) }),
  vault: block({ ui_url: string('', { wire: 'BaseUIURL' }) }),
  label: noEffect(block({ text: string(), background_color: string(), text_color: string() })),
};

/** Every setting of an agent, by its key in a file. */
export const AGENT_SCHEMA = {
  name: string('', { wire: 'NodeName' }),
  region: string('global'),
  datacenter: string('dc1'),
  data_dir: string(),
  plugin_dir: noEffect(string()),
  bind_addr: string('0.0.0.0'),
  addresses: block(addresses),
  advertise: block(
    {
      ...addresses,
      /** Steppe only: the IP address at which hosts outside the machine's network reach it. */
      outer: string('', { wire: false }),
    },
    { wire: 'AdvertiseAddrs' },
  ),
  ports: block({
    http: int(4646, { ...PORT, wire: 'HTTP' }),
    rpc: int(4647, { ...PORT, wire: 'RPC' }),
    serf: int(4648, PORT),
  }),
  log_level: string('INFO', { oneOf: LOG_LEVELS, reload: true }),
  log_json: bool(),
  log_include_location: bool(),
  log_file: string(),
  log_rotate_duration: duration('24h', { wireText: true }),
  log_rotate_bytes: int(),
  log_rotate_max_files: int(),
  /** Steppe only: the newest log records, for streams that start in the past or resume after an interruption. */
  log_ring: block(
    {
      enabled: nullableBool(true),
      /** Default: `logs` in the data directory. Without a data directory and in dev mode, records are kept in memory. */
      path: string(),
      max_bytes: int(16 * 1024 * 1024, { min: 512 * 1024 }),
      max_age: duration('72h'),
      /** Default: the log level of the agent. */
      level: string('', { oneOf: LOG_LEVELS }),
    },
    { wire: false },
  ),
  /** Steppe only: limits of log streams. */
  log_stream: block(streamLimits, { wire: false }),
  /** Steppe only: limits of event streams. */
  event_stream: block(streamLimits, { wire: false }),
  enable_syslog: bool(),
  syslog_facility: string('LOCAL0'),
  enable_debug: bool(),
  leave_on_interrupt: bool({ wire: 'LeaveOnInt' }),
  leave_on_terminate: bool({ wire: 'LeaveOnTerm' }),
  disable_update_check: noEffect(nullableBool(false)),
  disable_anonymous_signature: noEffect(bool()),
  http_api_response_headers: stringMap({ wire: 'HTTPAPIResponseHeaders' }),
  /** Steppe only: a server without a cluster key accepts gossip, and without TLS also RPC, from everybody. */
  insecure: nullableBool(false, { wire: false }),
  /** Steppe only: closes the agent's ports to hosts that do not need them. */
  close_ports: bool({ wire: false }),
  server: block(server),
  client: block(client),
  acl: block({
    /** An explicit `false` opens the API to other hosts, but never overrides a `true` from another source. */
    enabled: { ...bool(), default: undefined },
    token_ttl: duration('30s'),
    policy_ttl: duration('30s'),
    role_ttl: duration('30s'),
    replication_token: secret(),
    token_min_expiration_ttl: duration('1m'),
    token_max_expiration_ttl: duration('24h'),
    /** Steppe only. */
    max_logins_per_subject: int(1_000, { min: 1, wire: false }),
  }),
  tls: block(tls, { wire: 'TLSConfig' }),
  limits: block(
    {
      https_handshake_timeout: duration('5s', {
        ...LIMIT_DURATION,
        parseError: 'error parsing https_handshake_timeout',
        wire: 'HTTPSHandshakeTimeout',
      }),
      http_max_conns_per_client: int(100, { ...LIMIT_COUNT, wire: 'HTTPMaxConnsPerClient' }),
      /** Steppe only: how a server admits requests for its state. */
      http_max_active_requests: int(32, { ...OVERLOAD, zeroCounts: true }),
      http_max_queued_requests: int(1_024, { ...OVERLOAD, zeroCounts: true }),
      http_max_queue_time: duration('3s', { ...OVERLOAD, min: 100 }),
      rpc_handshake_timeout: duration('5s', { ...LIMIT_DURATION, parseError: 'error parsing rpc_handshake_timeout' }),
      rpc_max_conns_per_client: int(100, { ...LIMIT_COUNT, wire: 'RPCMaxConnsPerClient' }),
    },
    OPEN,
  ),
  telemetry: block(telemetry),
  autopilot: block({
    cleanup_dead_servers: nullableBool(true, { nullByDefault: true }),
    server_stabilization_time: duration('10s'),
    last_contact_threshold: duration('200ms'),
    max_trailing_logs: int(250),
    min_quorum: int(),
    enable_redundancy_zones: noEffect(nullableBool(false, { nullByDefault: true })),
    disable_upgrade_migration: noEffect(nullableBool(false, { nullByDefault: true })),
    enable_custom_upgrades: noEffect(nullableBool(false, { nullByDefault: true })),
  }),
  rpc: block(
    {
      accept_backlog: noEffect(int(256)),
      keep_alive_interval: duration('30s'),
      connection_write_timeout: duration('10s'),
      stream_open_timeout: noEffect(duration('75s')),
      stream_close_timeout: noEffect(duration('5m')),
      dial_timeout: duration('10s'),
    },
    { ...OPEN, wire: 'RPC' },
  ),
  ui: block(UI, {
    ...OPEN,
    // Nomad: a `ui` block without `enabled = true` turns the UI off.
    implied: { enabled: false },
  }),
  eventlog: noEffect(block({ enabled: bool(), level: string('info') }, OPEN)),
  consul: namedBlocks(CONSUL_SETTINGS, { ...OPEN, defaultName: 'default', wire: 'Consuls', keyless: CONSUL_KEYLESS }),
  vault: namedBlocks(VAULT_SETTINGS, { ...OPEN, defaultName: 'default', wire: 'Vaults', keyless: VAULT_KEYLESS }),
  plugin: namedBlocks(
    { args: noEffect(strings('replace')), config: free() },
    { ...OPEN, wire: 'Plugins', contents: DRIVER_SETTINGS, aliases: { 'nomad-driver-podman': 'podman' } },
  ),
  /** Steppe only: modules that the agent loads. */
  extension: namedBlocks(
    {
      module: string(),
      directory: string(),
      timeout: duration('30s'),
      strict: nullableBool(undefined),
      config: free({ isPlain: true }),
    },
    { wire: false },
  ),
  keyring: noEffect(
    namedBlocks(
      { active: bool(), config: free({ wire: false }) },
      { ...OPEN, wire: 'KEKProviders', nullByDefault: true },
    ),
  ),
  audit: noEffect(free({ shown: { Enabled: null, Filters: null, Sinks: null } })),
  /** Steppe only: an audit log of writes and of reads of secrets. */
  audit_log: block({ enabled: bool(), path: string(), wait_for_disk: bool() }, { wire: false }),
  /** Steppe only: which instances the API returns for a service. */
  service_discovery: block(SERVICE_DISCOVERY_SETTINGS, { wire: false }),
  /** Steppe only: a DNS server for services. */
  dns: block(DNS_SETTINGS, { wire: false }),
  /** Steppe only: sends the logs of tasks and of the agent to an OpenTelemetry receiver. */
  otlp: block(OTLP_SETTINGS, { wire: false }),
  /** Steppe only: limits on the overhead of profiling. */
  profiling: block(
    {
      max_duration: duration('10m', { min: 1_000 }),
      /** Zero disables the detection of event loop stalls. */
      stall_threshold: duration('1s'),
      /** Zero disables the history of CPU profiles. */
      history: duration(),
      history_interval: duration('50ms', { min: 5 }),
    },
    { wire: false },
  ),
  sentinel: noEffect(free({ shown: { AdditionalEnabledModules: null, Imports: null } })),
  reporting: noEffect(free({ shown: REPORTING })),
};

type Settings = ConfigOf<typeof AGENT_SCHEMA>;

/** The complete configuration of an agent with every default filled in. */
export type AgentConfig = Settings & {
  /** Set by `-dev`: both roles on loopback, without persistence. */
  readonly devMode: boolean;
  /** The files that were loaded, in order. */
  readonly files: readonly string[];
};
