import type { Section } from './section.js';

const olderDockerKey = (key: string): string => `Older form of \`${key}\` in \`plugin "docker"\`.`;

/** The blocks that only clients read. */
export const CLIENT_SECTIONS: readonly Section[] = [
  {
    block: 'client',
    opening: 'The client role. See [Nodes](../operating/nodes.md).',
    keys: {
      enabled: 'Runs the client role.',
      servers: 'RPC addresses of servers, which are tried until one answers.',
      'server_join.retry_join':
        'Further addresses, used like `servers`, or [`exec=` and `provider=`](../operating/auto-join.md).',
      key: '[Client key](../operating/certificates.md) that authenticates the agent without TLS; separate several with commas.',
      intro_token: [
        '[Introduction token](../operating/node-admission.md) with which a new node registers.',
        '`intro_token.jwt` in `state_dir`',
      ],
      state_dir: ["Absolute path of the directory for the client's state.", '`client` in `data_dir`'],
      alloc_dir: [
        "Absolute path of the directory for allocations. Other users can traverse it but not list it, so a log shipper that reads `*/alloc/logs/*` needs the agent's user.",
        '`alloc` in `data_dir`',
      ],
      node_class: 'Class of the node, for constraints on `${node.class}`.',
      node_pool: 'Node pool that the node joins; `all` is not allowed.',
      meta: 'Metadata of the node, for constraints on `${meta.KEY}`.',
      default_ineligible: 'Registers a new node as ineligible for scheduling.',
      node_max_allocs: ['Maximum number of allocations that are placed on the node.', 'no limit'],
      common_plugin_dir: [
        'Its directory `secrets` contains [secret providers that are programs](../extending/secret-programs.md).',
        '`common_plugins` in `data_dir`',
      ],
      max_kill_timeout: 'Upper bound on the `kill_timeout` of tasks.',
      prefetch_images:
        'Keeps an allocation running during an update until [the images of its replacement](../jobs/containers.md#images-during-updates) are on the node.',
      disable_remote_exec: 'Refuses `alloc exec` and job actions on this node.',
      nomad_service_discovery: 'Offers the node to groups that have services with `provider = "nomad"`.',
      chroot_env: [
        'Paths of the node that [`exec` tasks](../jobs/exec-driver.md) see, each mapped to its path in the task.',
        'the system directories',
      ],
      task_pids_limit: [
        '[Processes and threads](../jobs/resources.md#processes) of a task that is not a container; `-1` for no limit.',
        '4,096, or half of `total_pids_limit` if that is less',
      ],
      total_pids_limit: [
        'Processes and threads of all such tasks together; `-1` for no limit.',
        "75 % of the machine's limit",
      ],
      cgroup_parent: ['Name of the cgroup that contains all tasks.', '`"nomad"`'],
    },
  },
  {
    block: 'client',
    title: '`client`: resources',
    opening: 'The node offers its [resources](../jobs/resources.md) to the scheduler, minus what is reserved.',
    keys: {
      cpu_total_compute: ['Total CPU of the node, in MHz.', 'detected'],
      memory_total_mb: ['Total memory, in MiB.', 'detected'],
      disk_total_mb: ['Size of the disk for allocations, in MiB.', 'detected'],
      disk_free_mb: ['Free space on that disk, in MiB.', 'detected'],
      reservable_cores: ['Cores that tasks may use, such as `"0-3,7"`.', 'all'],
      'reserved.cpu': 'CPU to withhold from tasks, in MHz.',
      'reserved.memory': 'Memory to withhold, in MiB.',
      'reserved.disk': 'Disk space to withhold, in MiB.',
      'reserved.cores': 'Cores that no task uses.',
      'reserved.reserved_ports': 'Ports that are never assigned, such as `"22,8000-8100"`.',
    },
  },
  {
    block: 'client',
    title: '`client`: networks and volumes',
    opening:
      '`host_network "NAME"` and `host_volume "NAME"` blocks may be repeated; jobs refer to them by name. See [Networking](../jobs/networking.md) and [Storage](../jobs/storage.md).',
    keys: {
      network_interface: ["Interface that provides the node's address.", 'that of the default route'],
      network_speed: ['Speed of that interface, in Mbit/s.', 'detected, or `1000`'],
      preferred_address_family: ['Address family to prefer for the ports of allocations.', '`"ipv4"`'],
      min_dynamic_port: 'Lowest port that the scheduler assigns dynamically.',
      max_dynamic_port: 'Highest port that the scheduler assigns dynamically.',
      'host_network.cidr': "Selects the node's addresses in this range.",
      'host_network.interface': 'Selects the addresses of this interface.',
      'host_network.reserved_ports': 'Ports that are never assigned on this network.',
      cni_path: [
        'Directories of the plugins of [CNI networks](../operating/cni-networks.md), separated by `:`.',
        '`"/opt/cni/bin"`',
      ],
      cni_config_dir: ['Directory of the configuration files of CNI networks.', '`"/opt/cni/config"`'],
      bridge_network_name: ['Name of the bridge for groups in `bridge` mode; at most 13 characters.', '`"nomad"`'],
      bridge_network_subnet: ['IPv4 range for those groups; a `/28` or larger.', '`"172.26.64.0/20"`'],
      bind_wildcard_default_host_network:
        'On a node without a `host_network`, forwards the ports of those groups on every address instead of only the assigned one.',
      'host_volume.path': 'Directory of the node that the volume offers.',
      'host_volume.read_only': 'Offers the volume for reading only.',
      host_volumes_dir: ['Directory in which dynamic host volumes are created.', '`host_volumes` in `data_dir`'],
      hold_host_volumes:
        'Can only be `true`: a host volume waits for its [missing directory](../jobs/storage.md#a-missing-directory).',
      gc_volumes_on_node_gc: "Makes the servers forget the node's dynamic host volumes when they collect the node.",
    },
  },
  {
    block: 'client',
    title: '`client`: garbage collection',
    opening: 'The node deletes the files of its oldest terminal allocations while a limit is exceeded.',
    keys: {
      gc_interval: 'Interval between checks.',
      gc_max_allocs: 'Limit on the number of allocations on the node.',
      gc_disk_usage_threshold: 'Limit on disk usage, in percent.',
      gc_inode_usage_threshold: 'Limit on inode usage, in percent.',
    },
  },
  {
    block: 'client.disk_pressure',
    opening:
      'The node is under [disk pressure](../operating/nodes.md#disk-pressure) when both the free share and the free amount of space, or of inodes, are below their thresholds.',
    keys: {
      enabled: 'Whether the node watches for disk pressure.',
      min_free_percent: 'Threshold for the free share of space and of inodes, up to 50.',
      min_free_mb: 'Threshold for free space, in MiB. With 0, space causes no pressure.',
      min_free_inodes: 'Threshold for free inodes. With 0, inodes cause no pressure.',
      fail_oversized:
        'Whether a shortage of space fails the allocation that is furthest above its `ephemeral_disk` size.',
    },
  },
  {
    block: 'client.drain_on_shutdown',
    opening:
      'With this block, an agent drains its node before it leaves. It requires `leave_on_interrupt` or `leave_on_terminate`.',
    keys: {
      deadline: 'Time after which the remaining allocations are stopped; `"0s"` means no deadline.',
      force: 'Stops all allocations immediately.',
      ignore_system_jobs: 'Leaves the allocations of system jobs running.',
    },
  },
  {
    block: 'client.rolling_restart',
    opening: 'Controls the [rolling restarts](../jobs/rolling-restarts.md) of the tasks on this node.',
    keys: {
      enabled: 'Whether a restart for a changed template or token waits for its turn within the group.',
      unreachable_timeout:
        'Longest time that such a restart waits for servers that do not answer; at least one second.',
    },
  },
  {
    block: 'client.artifact',
    opening: 'Limits on the downloads of [artifacts](../jobs/artifacts.md).',
    keys: {
      http_read_timeout: 'Time limit for a whole download over HTTP.',
      git_timeout: 'Time limit for a download with Git.',
      s3_timeout: 'Time limit for a download from S3.',
      http_max_size: 'Maximum size of a download over HTTP.',
      decompression_size_limit: 'Maximum unpacked size of an archive.',
      decompression_file_count_limit: 'Maximum number of files in an archive; 0 disables the limit.',
      set_environment_variables: 'The agent\'s variables that downloads get, such as `"HTTPS_PROXY,NO_PROXY"`.',
      disable_filesystem_isolation: "Runs downloads with the agent's access to the file system.",
      filesystem_isolation_extra_paths:
        'Further paths that downloads may write to, such as `"d:rw:/var/cache/git"`, or hidden ones that they may read, such as `"f:r:/etc/steppe/deploy-key"`.',
      upload_file_count_limit:
        'Replaces `decompression_file_count_limit` for [uploads](../jobs/uploads.md); 0 for no limit.',
      credential_hosts:
        "Hosts at which downloads may use [the node's credentials](../jobs/artifacts.md#credentials-of-the-node).",
      disable_artifact_inspection: 'Accepts repositories with symbolic links that point outside them.',
    },
  },
  {
    block: 'client.template',
    opening: 'Settings for all [templates](../jobs/templates.md) on the node.',
    keys: {
      function_denylist: 'Functions that templates may not call; `*` is a wildcard.',
      function_blacklist: 'Older name of `function_denylist`, which it overrides.',
      disable_file_sandbox: 'Lets templates read and write files outside their allocation.',
      'wait.min': 'How long data must be stable before a file is rendered again, unless the template has a `wait`.',
      'wait.max': 'Longest delay while the data keeps changing.',
      'wait_bounds.min': ["Lower bound on a template's own `wait`.", 'none'],
      'wait_bounds.max': ["Upper bound on a template's own `wait`.", 'none'],
      block_query_wait_time: 'Maximum duration of a blocking query.',
      block_query_wait: ['Another name of `block_query_wait_time`, which it overrides.', 'none'],
      'nomad_retry.attempts': 'Number of failed queries after which a task that waits for data fails; 0 means never.',
      'nomad_retry.backoff': 'Delay before the first retry.',
      'nomad_retry.max_backoff': 'Longest delay between retries.',
      'vault_retry.attempts':
        'Number of retries after which a starting task fails if Vault denies or lacks a secret; 0 means never. Outages do not count.',
      'vault_retry.backoff': 'Delay before the first retry.',
      'vault_retry.max_backoff':
        'Longest delay between retries. Unless it is set, a missing or expired secret is retried every 15 seconds in an outage.',
      vault_default_lease_duration:
        'A Vault secret without a lease or a TTL is read again shortly before this has passed.',
      'consul_retry.attempts': 'Like `nomad_retry.attempts`, for queries of Consul.',
      'consul_retry.backoff': 'Like `nomad_retry.backoff`, for queries of Consul.',
      'consul_retry.max_backoff': 'Like `nomad_retry.max_backoff`, for queries of Consul.',
      max_stale:
        'How far a server of Consul may lag behind its leader when it answers about services and nodes. With 0, only the leader answers, also about keys.',
      use_client_consul_token: 'Reads Consul with `consul.token` instead of anonymously.',
    },
  },
  {
    block: 'client.options',
    opening: [
      'A map of strings, as in `options { "driver.denylist" = "raw_exec,docker" }`. Lists are separated by commas. The `docker.*` keys are ignored if `plugin "docker"` has a `config`.',
      "The fingerprinters are `arch`, `bridge`, `cgroup`, `cni`, `consul`, `cpu`, `host`, `host_volume_plugins` (only the denylist disables it), `memory`, `network`, `nomad`, `plugins_cni`, `steppe.private_ports` (without it, the node gets no [private ports](../jobs/networking.md#private-ports)), `signal`, `storage` and `vault`; Steppe's own names `kernel`, `os` and `signals` work too. The agent warns about an unknown name in `driver.allowlist` or a list of fingerprinters, but the denylist may name those that only Nomad has, such as `env_aws`.",
    ].join('\n\n'),
    keys: {
      'driver.allowlist': 'Disables all drivers but these.',
      'driver.denylist': 'Disables these drivers.',
      'fingerprint.allowlist': 'Disables all fingerprinters but these.',
      'fingerprint.denylist': 'Disables these fingerprinters.',
      'user.denylist': ['Users that a task may not name in `user`, by name or ID.', '`"root,Administrator"`'],
      'user.checked_drivers': ['Drivers to which `user.denylist` applies.', '`"exec,qemu,java"`'],
      'driver.forget_tasks':
        'Drivers whose [unrecovered tasks](../operating/nodes.md#removing-a-driver) count as ended if the node finds no process of them.',
      'env.allowlist': [
        'The only variables of the agent that tasks inherit. The wildcard `*` matches neither secrets nor URLs with credentials.',
        '`"PATH,HOME,LANG,LANGUAGE,LC_*,TZ,JAVA_HOME,*_PROXY,*_proxy,SSL_CERT_*,NODE_EXTRA_CA_CERTS"`',
      ],
      'env.denylist': 'Exact names of variables that tasks do not inherit, although `env.allowlist` has them.',
      'secret.restart_on_expiry':
        'Can only be `"true"`: a task restarts when the lease of a [`secret` block](../jobs/secrets.md#from-vault) cannot be renewed.',
      'secret_programs.check_owner':
        'Can only be `"true"`: [secret programs](../extending/secret-programs.md#owners) that another user can replace are refused.',
      'secret_programs.env.allowlist':
        'The [variables](../extending/secret-programs.md#jobs-are-untrusted) that jobs may pass to every secret program.',
      'network.own_address': [
        '`"true"` gives ports [the address of the agent](../operating/nodes.md#networks-of-a-node), even if its interface has others.',
        '`"true"` with a `network_interface`, or with one address as `bind_addr`',
      ],
      'alloc_dir.mounts': ['`"false"` keeps the agent from creating mounts, so `secrets/` is on disk.', '`"true"`'],
      'driver.raw_exec.enable': 'Older form of `enabled` in `plugin "raw_exec"`.',
      'docker.endpoint': olderDockerKey('endpoint'),
      'docker.auth.config': olderDockerKey('auth.config'),
      'docker.auth.helper': olderDockerKey('auth.helper'),
      'docker.tls.cert': olderDockerKey('tls.cert'),
      'docker.tls.key': olderDockerKey('tls.key'),
      'docker.tls.ca': olderDockerKey('tls.ca'),
      'docker.cleanup.image': olderDockerKey('gc.image'),
      'docker.cleanup.image.delay': olderDockerKey('gc.image_delay'),
      'docker.cleanup.container': olderDockerKey('gc.container'),
      'docker.volumes.enabled': olderDockerKey('volumes.enabled'),
      'docker.volumes.selinuxlabel': olderDockerKey('volumes.selinuxlabel'),
      'docker.privileged.enabled': olderDockerKey('allow_privileged'),
      'docker.caps.allowlist': olderDockerKey('allow_caps'),
      'driver.whitelist': 'Older name of `driver.allowlist`.',
      'driver.blacklist': 'Older name of `driver.denylist`.',
      'fingerprint.whitelist': 'Older name of `fingerprint.allowlist`.',
      'fingerprint.blacklist': 'Older name of `fingerprint.denylist`.',
      'user.blacklist': 'Older name of `user.denylist`.',
      'env.blacklist': 'Older name of `env.denylist`.',
      'docker.caps.whitelist': 'Older name of `docker.caps.allowlist`.',
    },
  },
];
