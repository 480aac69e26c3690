import { below } from './key-lists.js';
import type { SettingRow } from './setting-row.js';

/** @param prefix - the block below `agent`, or several of them */
const keysOf = (prefix: string, names: string): readonly string[] =>
  below(prefix === '' ? 'agent' : prefix.replace(/\S+/g, 'agent.$&'), names);

const testedIn =
  (file: string) =>
  (prefix: string, names: string, name: string): SettingRow => ({
    keys: keysOf(prefix, names),
    effect: { file, name },
  });
const ignored = (prefix: string, names: string, note: string): SettingRow => ({
  keys: keysOf(prefix, names),
  outcome: 'ignored',
  note,
});

const own = (part: string) => testedIn(`test/src/settings/agent-keys-${part}.test.ts`);
const api = (suite: string) => testedIn(`test/src/api/${suite}.test.ts`);
const e2e = (suite: string) => testedIn(`test/src/e2e/${suite}.test.ts`);
const introduction = api('node-introduction.system');
const output = own('output.system');
const otlp = testedIn('test/src/otlp/otlp.system.test.ts');
const durability = testedIn('test/src/durability/flushes.system.test.ts');
const network = own('network.system');
const server = own('server.system');
const etcd = own('etcd.system');
const client = own('client.system');
const consul = own('consul.system');
const catalog = testedIn('packages/task-files/src/templates/catalog-source.test.ts');
const node = own('node.system');
const artifacts = own('artifacts.system');
const machine = own('machine.system');
const processes = testedIn('test/src/settings/driver-keys-processes.system.test.ts');
const request = testedIn('packages/containers/src/settings/request-effects.system.test.ts');
const engine = testedIn('packages/containers/src/settings/engine-effects.integration.test.ts');
const vaultClient = testedIn('packages/vault/src/connection/vault-client.integration.test.ts');
const extensions = (file: string) => testedIn(`test/src/extensions/${file}.system.test.ts`);

const OF_EVERY_AGENT: readonly SettingRow[] = [
  extensions('loading')('extension', 'module config', 'the %s loads an extension with its settings'),
  extensions('load-failures')('extension', 'timeout', 'an endless %s ends the start at the timeout'),
  testedIn('test/src/extensions/refusals.integration.test.ts')('extension', 'strict', 'strict may only be true in %s'),
  extensions('provided-modules')(
    'extension',
    'directory',
    "files and packages get the %s's own classes, by import and by require",
  ),
  network(
    '',
    'name region datacenter',
    'an agent listens on its addresses and ports, and announces its names and what it advertises',
  ),
  network(
    'addresses advertise ports',
    'http rpc serf',
    'an agent listens on its addresses and ports, and announces its names and what it advertises',
  ),
  testedIn('test/src/docs/closed-ports.system.test.ts')(
    '',
    'close_ports',
    'let servers and clients join, and refuse an outsider',
  ),
  network(
    'advertise',
    'outer',
    'a server and a node publish their outer address, and a server answers at one that its machine has',
  ),
  network(
    '',
    'bind_addr client.enabled client.server_join.retry_join',
    'a worker finds its servers through server_join',
  ),
  e2e('single-server.system')('', 'data_dir', 'only one agent at a time uses a data directory'),
  machine('', 'insecure', 'agents of other machines need no key with insecure, and groups get the configured bridge'),
  output(
    '',
    'log_level log_json log_include_location',
    'log_level, log_json and log_include_location shape the lines of the log',
  ),
  output(
    '',
    'log_file log_rotate_bytes log_rotate_duration log_rotate_max_files',
    '%s rotates log_file, and log_rotate_max_files limits the old files',
  ),
  output('log_ring', 'path level max_age', 'log_ring keeps records at its path and level, until they are too old'),
  output(
    'log_ring',
    'enabled max_bytes',
    'log_ring drops the oldest records above max_bytes, and keeps none if it is disabled',
  ),
  api('log-isolation.system')(
    'log_stream',
    'max_per_token max_total',
    'apply per token and in total, and a disconnected reader frees its place',
  ),
  api('events.integration')(
    'event_stream',
    'max_per_token max_total',
    'limits the streams per token and agent, and frees a place when a reader disconnects',
  ),
  api('log-history.system')(
    '',
    'enable_syslog syslog_facility',
    'an agent with a system log sends its lines there with their severities',
  ),
  api('pprof.system')('', 'enable_debug', 'is not available without enable_debug'),
  api('pprof.system')('profiling', 'history history_interval', 'a past profile is returned immediately'),
  output(
    'profiling',
    'max_duration stall_threshold',
    'profiling limits captures to max_duration, and logs stalls above stall_threshold',
  ),
  e2e('lifecycle.system')(
    '',
    'leave_on_interrupt leave_on_terminate',
    '%s with %p ends the agent with %i, streams and idle connections open',
  ),
  api('roles.system')(
    '',
    'http_api_response_headers',
    'serves every address and adds the configured headers to all API responses',
  ),
  output('ui', 'enabled', 'ui { enabled = %s } decides whether the console is served'),
  output('ui', 'show_cli_hints', 'the nomad CLI learns from "%s" whether to print links to the console'),
  output('ui', 'consul.ui_url vault.ui_url', 'the console links to the ui_url of Consul and Vault'),
  own('discovery.system')(
    'service_discovery',
    'only_healthy',
    'only_healthy hides instances that are starting or failing from requests that do not ask',
  ),
  own('discovery.system')(
    'dns',
    'enabled address port domains namespaces token ttl',
    'dns answers for its domains and namespaces, on a client agent only with a token',
  ),
  own('discovery.system')(
    'dns',
    'node_namespaces',
    'a node reads the services in node_namespaces with its own identity, and warns about what does not work',
  ),
  testedIn('packages/dns/src/catalog/catalog.test.ts')(
    'dns',
    'share_short_names',
    'without share_short_names, no other namespace takes a name of the first, even while that has no instance',
  ),
  e2e('dns-clients.system')(
    'dns',
    'a_record_limit',
    'with a_record_limit, musl resolves large services through dnsmasq and Unbound',
  ),
  e2e('service-dns.system')(
    'dns',
    'serve_tasks recursors',
    'tasks in bridge networks and containers resolve services and other names, also after a restart of the agent',
  ),
  output('audit_log', 'enabled path', 'audit_log records a change in its file'),
  durability('audit_log', 'wait_for_disk', 'with wait_for_disk, an audit record before the reply'),
  output('telemetry', 'disable_hostname use_node_name', 'telemetry { %s } chooses the label of the host'),
  otlp('otlp', 'endpoint header.value', 'sends the logs of tasks and of the agent to the endpoint, with the headers'),
  testedIn('packages/agent-core/src/otlp/otlp-exporter.integration.test.ts')(
    'otlp',
    'use_proxy',
    'requests follow it only with use_proxy, and never to loopback',
  ),
  otlp('otlp', 'task_logs agent_log_level', 'task_logs and agent_log_level choose what is sent'),
  otlp(
    'otlp',
    'ca_file ca_path cert_file key_file tls_server_name tls_skip_verify',
    'verifies the receiver and presents a certificate, as the TLS settings say',
  ),
  own('statsd.system')(
    'telemetry',
    'statsd_address statsite_address datadog_address datadog_tags',
    'pushes metrics to StatsD, Statsite and DogStatsD, also after they were down',
  ),
  output('telemetry', 'filter_default prefix_filter', 'filter_default and prefix_filter select the metrics'),
  output(
    'telemetry',
    'collection_interval in_memory_collection_interval',
    'collection_interval fills the intervals of in_memory_collection_interval',
  ),
  output(
    'telemetry',
    'prometheus_metrics disable_dispatched_job_summary_metrics',
    'disable_dispatched_job_summary_metrics = %s decides about dispatched jobs',
  ),
  api('metrics.integration')(
    'telemetry',
    'require_acl',
    'with ACLs, metrics need agent:read unless require_acl is false',
  ),
  testedIn('test/src/login/jwt-login.system.test.ts')(
    'acl',
    'max_logins_per_subject',
    'max_logins_per_subject limits each subject, and deleting the method ends its logins',
  ),
  api('metrics.integration')(
    'telemetry',
    'publish_allocation_metrics publish_node_metrics',
    'have the names, types and labels of Nomad’s',
  ),
  network(
    'tls',
    'http ca_file cert_file key_file verify_https_client tls_min_version tls_cipher_suites',
    'tls.http serves HTTPS with the configured files, client check, version and ciphers',
  ),
  network(
    'tls',
    'rpc verify_server_hostname',
    'with tls.rpc, verify_server_hostname = %s decides about a client without a name',
  ),
  testedIn('test/src/certificates/renewal.system.test.ts')(
    'tls',
    'auto_renew ca_key_file certificate_ttl',
    'with auto_renew, a server replaces its expired certificate, and a client one that is due',
  ),
  network('limits', 'https_handshake_timeout rpc_handshake_timeout', '%s ends a silent connection'),
  network('limits', 'http_max_conns_per_client rpc_max_conns_per_client', '%s closes the connections above it'),
  api('overload.integration')(
    'limits',
    'http_max_active_requests',
    'is served again when a reload sets http_max_active_requests to 0',
  ),
  api('overload.integration')(
    'limits',
    'http_max_queued_requests http_max_queue_time',
    'is refused before any effect, is named, and does not hinder an operator',
  ),
  network('rpc', 'dial_timeout', 'dial_timeout ends a connection to a server that says nothing'),
  network(
    'rpc',
    'keep_alive_interval connection_write_timeout',
    'a server pings every keep_alive_interval, and drops a node after connection_write_timeout',
  ),
  network('acl', 'enabled token_ttl policy_ttl role_ttl', 'a worker keeps its answer for %s'),
];

const OF_SERVERS: readonly SettingRow[] = [
  api('roles.system')('server', 'enabled bootstrap_expect', 'the server runs and reports that there is no leader'),
  api('acl-regions.integration')(
    '',
    'server.authoritative_region acl.replication_token',
    'policies, roles and global tokens of the authoritative region work in the other region, but local tokens do not',
  ),
  server(
    '',
    'server.acl_token_gc_threshold acl.token_min_expiration_ttl acl.token_max_expiration_ttl',
    'tokens expire within the configured limits, and are collected after acl_token_gc_threshold',
  ),
  api('reload.system')(
    'server',
    'num_schedulers',
    'scheduler workers follow the configuration; invalid values are logged and ignored',
  ),
  server('server', 'enabled_schedulers', 'only the enabled_schedulers work'),
  server('server', 'scheduler_threads', 'scheduler_threads = %s decides whether evaluations ask for a thread'),
  e2e('gossip.system')(
    'server',
    'encrypt',
    'find each other with their configuration, rotate keys, fail, return and leave',
  ),
  e2e('gossip.system')(
    'server',
    'server_join.start_join',
    'an agent that fails a required join exits with code 1 and the cause',
  ),
  network('server', 'start_join', 'start_join beside server_join must succeed'),
  network(
    'server server.server_join',
    'retry_join retry_max retry_interval',
    'a server with %s retries at once, and then gives up',
  ),
  network('server', 'rejoin_after_leave', 'a server with rejoin_after_leave finds its pool again without addresses'),
  network('server', 'gossip_profile', 'gossip_profile sets how often members gossip'),
  api('gossip.system')(
    'server',
    'open_gossip_pool',
    'rejects the name of a non-server unless the pool is open to other members',
  ),
  api('access.integration')('server', 'allow_anonymous_join', 'works with a warning if the configuration allows it'),
  server('server', 'min_heartbeat_ttl heartbeat_grace', 'a node is down after min_heartbeat_ttl and heartbeat_grace'),
  server('server', 'max_heartbeats_per_second', 'max_heartbeats_per_second lengthens the time between heartbeats'),
  server(
    'server',
    'failover_heartbeat_ttl data_dir',
    'a new leader gives nodes failover_heartbeat_ttl, and finds its state in server.data_dir',
  ),
  server(
    'server',
    'node_gc_threshold job_gc_threshold eval_gc_threshold batch_eval_gc_threshold deployment_gc_threshold',
    'a short %s collects what the default would keep for an hour or more',
  ),
  server(
    'server',
    'root_key_gc_interval root_key_gc_threshold root_key_rotation_threshold',
    'root keys are rotated and deleted at their thresholds, every root_key_gc_interval',
  ),
  introduction(
    'server.client_introduction',
    'enforcement',
    'under strict, a refused agent says why, and registers once its file has a token',
  ),
  introduction(
    'server.client_introduction',
    'default_identity_ttl max_identity_ttl',
    'introduction tokens have a default and a maximum lifetime, and never a negative one',
  ),
  introduction('client', 'intro_token', 'a configured token admits a node, is not shown, and is no ACL token'),
  api('plan-rejections.integration')(
    'server.plan_rejection_tracker',
    'enabled node_threshold',
    'a node that rejects many plans becomes ineligible and shows the reason',
  ),
  api('plan-rejections.integration')(
    'server.plan_rejection_tracker',
    'node_window',
    'rejections that are older than the window do not count',
  ),
  api('events.integration')(
    'server',
    'enable_event_broker',
    'is not available if events are disabled; schedulers start with the configured settings',
  ),
  api('search.integration')(
    'server.search',
    'fuzzy_enabled limit_query limit_results min_term_length',
    'fuzzy search has configurable limits and can be disabled',
  ),
  server(
    'server',
    'job_default_priority job_max_priority job_max_count job_max_source_size job_tracked_versions',
    'jobs get and obey the configured priorities, count, size of the source and number of versions',
  ),
  server('server', 'job_gc_interval', 'dead jobs are collected every job_gc_interval'),
  server('server', 'event_buffer_size', 'with event_buffer_size = %i, the event before 2100 writes is replayed: %s'),
  server('server', 'deploy_query_rate_limit', 'deploy_query_rate_limit spaces the looks at deployments'),
  api('root-keys.integration')('server', 'oidc_issuer', 'an issuer tells clients where its keys are'),
  server(
    'server.default_scheduler_config',
    `scheduler_algorithm memory_oversubscription_enabled reject_job_registration pause_eval_broker node_limit_for_feasibility_checks
     preemption_config.system_scheduler_enabled preemption_config.sysbatch_scheduler_enabled
     preemption_config.batch_scheduler_enabled preemption_config.service_scheduler_enabled`,
    'a new region starts with default_scheduler_config and autopilot',
  ),
  testedIn('packages/config/src/validate/safeguards.test.ts')(
    'server.default_scheduler_config.safeguards',
    'hold_csi_volumes keep_mount_flags halt_drains halt_restarts strict_namespaces',
    'the safeguard %s can only be true',
  ),
  server(
    'autopilot',
    'cleanup_dead_servers server_stabilization_time last_contact_threshold max_trailing_logs min_quorum',
    'a new region starts with default_scheduler_config and autopilot',
  ),
  server('server.state', 'secret_file', 'variables can only be read with the secret_file that they were written with'),
  e2e('uploads.system')('server.uploads', 'max_size max_total_size', 'have limits for one and for all'),
  e2e('uploads.system')('client.artifact', 'upload_file_count_limit', 'are unpacked up to their own limit of files'),
  server('server.state.backups', 'interval keep', 'backups are saved at their interval, and only so many are kept'),
  etcd(
    'server.state',
    'engine etcd.addresses etcd.prefix etcd.lease_ttl',
    'gets the keys below prefix, with a lease of lease_ttl',
  ),
  etcd('server.state.etcd', 'quota', 'is reported as full by its quota'),
  etcd('server.state.etcd', 'compact_after', 'loses its history after compact_after'),
  etcd('server.state.etcd', 'ca_file cert_file key_file', 'is reached with the configured certificates'),
  etcd('server.state.etcd', 'user password', 'lets the configured user in, with the right password only'),
  etcd(
    'server',
    'raft_multiplier state.etcd.program state.etcd.peer_port state.etcd.force_version',
    'is the configured program, with its port, its timers and a forced version',
  ),
];

const OF_CLIENTS: readonly SettingRow[] = [
  client(
    'client',
    `servers node_class node_pool meta network_interface network_speed cpu_total_compute memory_total_mb disk_total_mb disk_free_mb
     min_dynamic_port max_dynamic_port nomad_service_discovery reserved.cpu reserved.memory reserved.disk reserved.reserved_ports
     host_volume.path host_volume.read_only host_network.cidr host_network.interface host_network.reserved_ports`,
    'a worker offers the configured class, pool, metadata, resources, volumes and networks',
  ),
  client('client', 'reservable_cores reserved.cores', 'reservable_cores and reserved.cores limit the cores of a node'),
  client(
    'client',
    'state_dir alloc_dir host_volumes_dir',
    'state_dir, alloc_dir and host_volumes_dir get the files of the node',
  ),
  client(
    'client',
    'gc_interval gc_disk_usage_threshold gc_inode_usage_threshold',
    'with %s, an ended allocation is removed at the next gc_interval',
  ),
  e2e('disk-pressure.system')(
    'client.disk_pressure',
    'enabled min_free_percent min_free_mb min_free_inodes',
    'with %s, a half-full disk is low on %s',
  ),
  e2e('disk-pressure.system')(
    'client.disk_pressure',
    'fail_oversized',
    'fail_oversized fails the allocation that fills the disk, and frees its space',
  ),
  node('client', 'default_ineligible', 'default_ineligible keeps work from a new node, but not after it was enabled'),
  testedIn('test/src/settings/secret-programs.integration.test.ts')(
    'client',
    'common_plugin_dir',
    'programs in common_plugin_dir provide secrets, and a reload finds changes',
  ),
  testedIn('test/src/settings/secret-programs.integration.test.ts')(
    'client.options',
    'secret_programs.check_owner secret_programs.env.allowlist',
    'the options for secret programs refuse an exposed program and an unlisted variable',
  ),
  testedIn('test/src/vault/secrets.system.test.ts')(
    'client.options',
    'secret.restart_on_expiry',
    'a task restarts with a new secret before the old one expires',
  ),
  node('client', 'node_max_allocs', 'node_max_allocs blocks further allocations until one ends or is evicted'),
  node('client.options', 'network.own_address', 'ports get the advertised address'),
  node('client', 'preferred_address_family', 'with preferred_address_family = %s, ports get the address %s'),
  node('client', 'hold_host_volumes', 'a node does not offer a volume whose directory is missing'),
  node('client', 'gc_volumes_on_node_gc', 'with gc_volumes_on_node_gc = %s, a collected node leaves %i volumes'),
  node(
    'telemetry',
    'include_alloc_metadata_in_metrics allowed_metadata_keys_in_metrics',
    'with telemetry { %s }, the metrics of a task get the labels %j',
  ),
  client('client', 'gc_max_allocs', 'above gc_max_allocs, the oldest ended allocation is removed'),
  client('client', 'max_kill_timeout', 'max_kill_timeout caps the kill timeout of a task'),
  e2e('image-prefetch.system')(
    'client',
    'prefetch_images',
    'an allocation runs until the image of its replacement is there, unless prefetch_images is false',
  ),
  client('client', 'disable_remote_exec', 'disable_remote_exec refuses commands and actions beside tasks'),
  api('client-credentials.integration')(
    'client',
    'key',
    'a worker with the client key checks the rights of forwarded requests, and no agent shows the key',
  ),
  machine(
    'client',
    'bridge_network_name bridge_network_subnet bind_wildcard_default_host_network',
    'agents of other machines need no key with insecure, and groups get the configured bridge',
  ),
  e2e('cni-networks.system')(
    'client',
    'cni_path cni_config_dir',
    'a group joins a CNI network, keeps its address in a new pause container, and releases it',
  ),
  e2e('process-limits.system')(
    'client',
    'task_pids_limit total_pids_limit',
    'a task at its limit gets an event, leaves the rest of the total to others, and can be killed',
  ),
  e2e('reserved-cores.system')(
    'client',
    'cgroup_parent',
    'a task has its cores for itself, and all others share the rest',
  ),
  e2e('task-isolation.system')(
    'client',
    'chroot_env options.env.denylist',
    "a task sees chroot_env without the agent's files, and its environment without env.denylist",
  ),
  e2e('inheritance.system')('client', 'options.env.allowlist', 'a task inherits only the variables of env.allowlist'),
  e2e('removed-drivers.system')('client', 'options.driver.forget_tasks', 'driver.forget_tasks ends the wait for it'),
  client(
    'client.drain_on_shutdown',
    'deadline ignore_system_jobs',
    'drain_on_shutdown drains with its deadline and its choice about system jobs',
  ),
  e2e('drains.system')(
    'client.drain_on_shutdown',
    'force',
    'a server with the client role forces its drain although nothing can be placed',
  ),
  e2e('rolling-restarts.system')(
    'client.rolling_restart',
    'enabled',
    'enabled = false restarts all instances without waiting for their health',
  ),
  e2e('rolling-restarts.system')(
    'client.rolling_restart',
    'unreachable_timeout',
    'without servers, waiting instances restart after unreachable_timeout',
  ),
  client('client.template', 'function_denylist function_blacklist', '%s refuses a function of templates'),
  client('client.template', 'disable_file_sandbox', 'disable_file_sandbox lets templates read files of the node'),
  client(
    'client.template.wait client.template.wait_bounds',
    'min max',
    'with %s, a template with %j waits 7 hours after a change',
  ),
  client(
    'client.template.nomad_retry',
    'attempts backoff max_backoff',
    'a template whose query fails retries as nomad_retry says',
  ),
  testedIn('test/src/vault/secrets.system.test.ts')(
    'client.template.vault_retry',
    'attempts backoff max_backoff',
    'the starting task of the job %s fails after vault_retry',
  ),
  testedIn('test/src/vault/secrets.system.test.ts')(
    'client.template',
    'vault_default_lease_duration',
    'a secret without a lease is read again after vault_default_lease_duration',
  ),
  client(
    'client.template',
    'block_query_wait block_query_wait_time use_client_consul_token',
    'templates ask Consul with its credentials and %s',
  ),
  client(
    'consul',
    'address ssl ca_file cert_file key_file auth token',
    'templates ask Consul with its credentials and %s',
  ),
  client('consul', 'enabled verify_ssl', 'with consul { %s }, a Consul with the wrong name is found: %s'),
  consul(
    'consul',
    'auto_advertise server_auto_join client_auto_join',
    'with auto_advertise and the auto_join keys set to %s, agents use Consul or not',
  ),
  consul(
    'consul',
    `checks_use_advertise tags server_service_name client_service_name server_http_check_name server_rpc_check_name
     server_serf_check_name client_http_check_name server_failures_before_critical server_failures_before_warning
     client_failures_before_critical client_failures_before_warning`,
    'the registration of an agent has the configured names, tags, addresses and thresholds',
  ),
  catalog(
    'client.template.consul_retry',
    'attempts backoff max_backoff',
    'a malformed response of Consul fails the task as consul_retry says',
  ),
  catalog('client.template', 'max_stale', 'with max_stale = %s, templates request %s'),
  client('consul', 'name', 'only the consul block with the name default is used'),
  client('consul', 'timeout', 'a request to Consul ends at its timeout'),
  testedIn('test/src/vault/tokens.system.test.ts')(
    'vault',
    'enabled address create_from_role',
    'a task logs in with create_from_role, and keeps its token through an update',
  ),
  testedIn('packages/vault/src/tokens/task-token.test.ts')(
    'vault',
    'jwt_auth_backend_path',
    'a task gets its token and the namespace, and keeps the token when it restarts',
  ),
  testedIn('packages/config/src/validate/vault-connection.test.ts')(
    'vault',
    'name',
    'only the block named default is used',
  ),
  testedIn('test/src/vault/admission.integration.test.ts')(
    'vault.default_identity',
    'aud ttl env file filepath',
    'a task gets the default identity and the constraints, unless it has its own',
  ),
  testedIn('test/src/vault/setup.system.test.ts')(
    'vault.default_identity',
    'extra_claims',
    'the identity has the role and the extra claims, and a child has the ID of its parent',
  ),
  vaultClient('vault', 'namespace', 'requests have the namespace, except for the seal status'),
  vaultClient('vault', 'ca_file tls_server_name tls_skip_verify', 'the settings %# decide whether Vault is trusted'),
  vaultClient('vault', 'ca_path cert_file key_file', 'ca_path, cert_file and key_file are read for each request'),
  artifacts('client.artifact', 'credential_hosts', 'credential_hosts keeps the keys of the node from other hosts'),
  artifacts(
    'client.artifact',
    'http_max_size decompression_size_limit decompression_file_count_limit',
    '%s refuses what the default admits',
  ),
  artifacts(
    'client.artifact',
    'disable_artifact_inspection set_environment_variables',
    'may have links that lead out only with disable_artifact_inspection, and Git gets the listed variables',
  ),
  artifacts(
    'client.artifact',
    'disable_filesystem_isolation filesystem_isolation_extra_paths',
    'is fetched with write access to the extra paths only, unless isolation is disabled',
  ),
  artifacts(
    'client.artifact',
    'http_read_timeout git_timeout s3_timeout',
    'downloads that stall end at the timeouts for HTTP, Git and S3',
  ),
  processes(
    'plugin',
    'config',
    'raw_exec runs its command in work_dir, without denied variables and with oom_score_adj',
  ),
];

const OPTIONS: readonly SettingRow[] = [
  client(
    'client.options.driver client.options.fingerprint',
    'allowlist denylist whitelist blacklist',
    'the %s and the %s select drivers and fingerprinters',
  ),
  e2e('task-isolation.system')(
    'client.options',
    'user.denylist user.checked_drivers',
    'user.denylist refuses %s as %s',
  ),
  client(
    'client.options',
    'user.blacklist env.blacklist',
    'user.blacklist and env.blacklist work like their newer names',
  ),
  client('client.options', 'alloc_dir.mounts', 'alloc_dir.mounts = "false" keeps secrets on disk'),
  processes(
    'client.options',
    'driver.raw_exec.enable',
    'exec has the default modes of the node, and the older option enables raw_exec',
  ),
  request(
    'client.options.docker',
    'privileged.enabled caps.allowlist caps.whitelist volumes.enabled volumes.selinuxlabel',
    '%s: the node setting %s changes what reaches the engine',
  ),
  engine('client.options.docker', 'endpoint', '%s: calls go to the configured address'),
  engine('client.options.docker.tls', 'cert key ca', '%s: the files for TLS authenticate both sides'),
  engine('client.options.docker', 'auth.config', '%s: pulls use the credentials of auth.config'),
  engine('client.options.docker', 'auth.helper', '%s: pulls ask auth.helper, and go on without it with auth_soft_fail'),
  engine('client.options.docker', 'cleanup.container', '%s: with %j, an ended container is removed %i times'),
  engine(
    'client.options.docker',
    'cleanup.image cleanup.image.delay',
    '%s: with %j, an unused image is removed %i times',
  ),
];

const UNSUPPORTED: readonly SettingRow[] = [
  ignored(
    '',
    'plugin_dir plugin.args client.host_volume_plugin_dir',
    'Agents start no programs as drivers or volume plugins; extensions add drivers.',
  ),
  ignored('', 'disable_update_check disable_anonymous_signature', 'Agents never check for updates.'),
  ignored('vault', 'token role allow_unauthenticated task_token_ttl', 'Tasks log in with their workload identities.'),
  ignored('vault', 'connection_retry_interval', 'Requests are retried with a backoff.'),
  ignored('', 'keyring.*', 'Root keys are encrypted with `server.state.secret_file`.'),
  ignored('', 'eventlog.*', 'There is no event log of Windows.'),
  ignored('', 'audit', 'Use `audit_log`.'),
  ignored(
    '',
    `sentinel reporting server.license_path server.license_env server.non_production server.non_voting_server server.redundancy_zone
     server.upgrade_version autopilot.enable_redundancy_zones autopilot.disable_upgrade_migration autopilot.enable_custom_upgrades`,
    'Features of Nomad Enterprise.',
  ),
  ignored('ui', 'content_security_policy label.*', 'The console has a fixed policy, and no label.'),
  ignored('tls', 'rpc_upgrade_mode', 'RPC is either with TLS or without.'),
  ignored('tls', 'tls_prefer_server_cipher_suites', 'The order of the server always counts.'),
  ignored('rpc', 'accept_backlog stream_open_timeout stream_close_timeout', 'RPC does not use Yamux.'),
  ignored(
    'telemetry',
    `circonus_api_token circonus_api_app circonus_api_url
     circonus_submission_interval circonus_submission_url circonus_check_id circonus_check_force_metric_activation
     circonus_check_instance_id circonus_check_search_tag circonus_check_tags circonus_check_display_name circonus_broker_id
     circonus_broker_select_tag`,
    'There is no sink for Circonus.',
  ),
  ignored('telemetry', 'in_memory_retention_period', 'Only the last interval can be read.'),
  ignored(
    'telemetry',
    'disable_quota_utilization_metrics disable_rpc_rate_metrics_labels disable_allocation_hook_metrics',
    'These metrics and labels do not exist.',
  ),
  ignored(
    'server',
    'raft_protocol raft_logstore.* raft_boltdb raft_snapshot_threshold raft_snapshot_interval raft_trailing_logs',
    'The state is stored in LMDB or etcd; see `server.state`.',
  ),
  ignored('server', 'protocol_version', 'The version of the gossip protocol is fixed.'),
  ignored(
    'server',
    'csi_volume_claim_gc_interval csi_volume_claim_gc_threshold csi_plugin_gc_threshold',
    'Unnecessary: claims end with their allocations, and plugins with their jobs and volumes.',
  ),
  ignored('server', 'plan_apply_pipeline start_timeout', 'These limits cannot be tuned.'),
  ignored(
    'client.server_join',
    'start_join retry_max retry_interval',
    'Clients try `servers` and `retry_join` until one answers.',
  ),
  ignored('client', 'bridge_network_subnet_ipv6', 'The bridge has only IPv4.'),
  ignored('client', 'bridge_network_hairpin_mode', 'It only sets the attribute `nomad.bridge.hairpin_mode`.'),
  ignored('client', 'no_host_uuid', 'The id of a node is always random.'),
  ignored(
    'client',
    'fingerprint cpu_disable_dmidecode',
    'There are no fingerprinters for clouds, and `dmidecode` is never run.',
  ),
  ignored('client', 'gc_parallel_destroys', 'Allocations are collected one at a time.'),
  ignored('client', 'alloc_mounts_dir users.*', 'No driver uses dynamic users or this directory.'),
  ignored('client', 'client_min_port client_max_port stats.*', 'Settings for Windows and of early versions of Nomad.'),
  ignored('client.artifact', 'gcs_timeout hg_timeout', 'There are no downloads from GCS or Mercurial.'),
  ignored('client.options', 'docker.nvidia_runtime', 'So are all other options that no built-in part reads.'),
  ignored('consul', 'grpc_address grpc_ca_file share_ssl', 'There is no service mesh.'),
  ignored(
    'consul',
    'namespace service_auth_method task_auth_method service_identity task_identity',
    'The agent uses its own token, in the default namespace.',
  ),
];

/** The keys of an agent's configuration, and those of `client.options`. `block.*` stands for all keys of a block. */
export const AGENT_KEYS: readonly SettingRow[] = [
  ...OF_EVERY_AGENT,
  ...OF_SERVERS,
  ...OF_CLIENTS,
  ...OPTIONS,
  ...UNSUPPORTED,
];
