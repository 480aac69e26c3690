import { below } from './key-lists.js';
import type { SettingRow, TestReference } from './setting-row.js';

const processes = (name: string): TestReference => ({
  file: 'test/src/settings/driver-keys-processes.system.test.ts',
  name,
});
const java = (name: string): TestReference => ({ file: 'test/src/e2e/java-driver.system.test.ts', name });
const request = (name: string): TestReference => ({
  file: 'packages/containers/src/settings/request-effects.system.test.ts',
  name,
});
const engine = (name: string): TestReference => ({
  file: 'packages/containers/src/settings/engine-effects.integration.test.ts',
  name,
});
const isolation = (name: string): TestReference => ({
  file: 'packages/containers/src/request/isolation.integration.test.ts',
  name,
});

const TASKS = 'docker.task podman.task';
const PLUGINS = 'docker.plugin podman.plugin';
const MOUNT = `type target source readonly bind_options.propagation tmpfs_options.size tmpfs_options.mode volume_options.no_copy
  volume_options.labels volume_options.driver_config.name volume_options.driver_config.options`;

/** The settings of the built-in drivers: `config` of a task, and `config` of the node's `plugin` block. */
export const DRIVER_KEYS: readonly SettingRow[] = [
  {
    keys: [
      ...below('raw_exec.task', 'command args work_dir denied_envvars oom_score_adj'),
      ...below('raw_exec.plugin', 'enabled denied_envvars'),
    ],
    effect: processes('raw_exec runs its command in work_dir, without denied variables and with oom_score_adj'),
  },
  {
    keys: below('raw_exec.plugin exec.plugin', 'denied_host_uids denied_host_gids'),
    effect: processes('%s refuses the user %s for its denied %s'),
  },
  {
    keys: [...below('exec.task', 'command args work_dir cap_add cap_drop'), 'exec.plugin.allow_caps'],
    effect: processes('exec runs its command in work_dir, with the capabilities that task and node choose'),
  },
  {
    keys: [...below('exec.task', 'pid_mode ipc_mode'), ...below('exec.plugin.allowed_modes', 'pid ipc')],
    effect: processes('exec shares the %s namespace with a task that asks, if allowed_modes lets it'),
  },
  {
    keys: ['exec.plugin.seccomp'],
    effect: {
      file: 'packages/client/src/drivers/exec/exec-driver.system.test.ts',
      name: 'applies seccomp = %s to a task and its commands',
    },
  },
  {
    keys: below('exec.plugin', 'default_pid_mode default_ipc_mode'),
    effect: processes('exec has the default modes of the node, and the older option enables raw_exec'),
  },
  {
    keys: [
      ...below('java.task', 'jar_path jvm_options args'),
      ...below('java.plugin', 'default_pid_mode default_ipc_mode'),
    ],
    effect: java('runs a JAR in the default modes of the node, with a heap that follows its memory'),
  },
  {
    keys: [
      ...below('java.task', 'class class_path work_dir pid_mode ipc_mode cap_add cap_drop'),
      'java.plugin.allow_caps',
    ],
    effect: java('runs a class with the settings of the sandbox'),
  },
  {
    keys: below('node.task', 'module args isolation'),
    effect: processes('node runs its module with its args in a %s'),
  },
  {
    keys: ['node.plugin.allowed_isolation'],
    effect: {
      file: 'test/src/e2e/node-sandbox.system.test.ts',
      name: 'a task that names no mode is sandboxed where only that is allowed',
    },
  },
  { keys: ['node.task.work_dir'], effect: processes('node runs a process in work_dir, and refuses it for a thread') },
  {
    keys: ['node.task.executable', 'node.task.executable_version'],
    effect: {
      file: 'test/src/deploy/workstation.system.test.ts',
      name: 'every task of an app has its own Node.js, which returns with a revert',
    },
  },
  {
    keys: ['node.task.run'],
    effect: { file: 'packages/client/src/drivers/node/node-task.system.test.ts', name: 'run = "%s" decides what runs' },
  },
  { keys: ['node.task.heartbeat'], effect: processes('node ends a module that blocks for longer than its heartbeat') },
  {
    keys: [
      ...below(
        TASKS,
        `image command args entrypoint hostname tty init labels network_mode ports port_map extra_hosts ipv4_address
         ipv6_address volumes readonly_rootfs privileged cap_add cap_drop ipc_mode security_opt sysctl ulimit pids_limit
         oom_score_adj cpu_hard_limit cpu_cfs_period logging.driver shm_size`,
      ),
      ...below(
        'docker.task',
        `work_dir interactive healthchecks.disable dns_servers dns_search_domains dns_options network_aliases mac_address
         volume_driver storage_opt devices.host_path devices.container_path devices.cgroup_permissions pid_mode userns_mode
         uts_mode group_add runtime cgroupns memory_hard_limit logging.type logging.config`,
      ),
      ...below('docker.task.mount docker.task.mounts', MOUNT),
      ...below(
        'podman.task',
        `working_dir static_ips static_mac tmpfs devices userns selinux_opts apparmor_profile memory_reservation memory_swap
         memory_swappiness logging.options`,
      ),
    ],
    effect: request('%s: the task setting %s reaches the engine'),
  },
  {
    keys: [
      ...below(PLUGINS, 'allow_privileged allow_caps allow_devices volumes.enabled volumes.selinuxlabel extra_labels'),
      ...below('docker.plugin', 'allow_runtimes logging.type logging.config oom_score_adj'),
      ...below('docker.plugin.allowed_modes', 'pid ipc userns uts'),
      ...below('podman.plugin', 'logging.driver logging.options dns_servers'),
    ],
    effect: request('%s: the node setting %s changes what reaches the engine'),
  },
  { keys: below(PLUGINS, 'allow_foreign_namespaces'), effect: isolation('%s: %j needs allow_foreign_namespaces') },
  { keys: below(PLUGINS, 'allow_unconfined'), effect: isolation('%s: %j needs allow_unconfined') },
  {
    keys: below(PLUGINS, 'shared_images'),
    effect: {
      file: 'packages/containers/src/images/pulled-images.integration.test.ts',
      name: 'a namespace gets an image outside of shared_images only from its registry, and keeps it after a restart',
    },
  },
  {
    keys: below(PLUGINS, 'pids_limit'),
    effect: isolation('%s: a node with %j and a task with %j limit processes to %i'),
  },
  {
    keys: ['docker.plugin.endpoint', 'podman.plugin.socket_path'],
    effect: engine('%s: calls go to the configured address'),
  },
  { keys: below('docker.plugin.tls', 'cert key ca'), effect: engine('%s: the files for TLS authenticate both sides') },
  {
    keys: below(TASKS, 'force_pull auth.username auth.password'),
    effect: engine('%s: force_pull pulls an image that exists, with the credentials of the task'),
  },
  { keys: below(PLUGINS, 'auth.config'), effect: engine('%s: pulls use the credentials of auth.config') },
  {
    keys: [...below(PLUGINS, 'auth.helper'), ...below(TASKS, 'auth_soft_fail')],
    effect: engine('%s: pulls ask auth.helper, and go on without it with auth_soft_fail'),
  },
  {
    keys: below('podman.task', 'os arch variant'),
    effect: engine('podman: os, arch and variant choose the platform of a pull'),
  },
  { keys: ['docker.task.load'], effect: engine('docker: load sends an archive of the task instead of pulling') },
  {
    keys: [...below(`${TASKS} docker.plugin`, 'image_pull_timeout'), 'docker.plugin.pull_activity_timeout'],
    effect: engine('%s: a pull ends at the limit of %j or %j'),
  },
  { keys: ['podman.plugin.client_http_timeout'], effect: engine('podman: a call ends at client_http_timeout') },
  {
    keys: ['docker.task.advertise_ipv6_address'],
    effect: engine('docker: advertise_ipv6_address gives services the IPv6 address'),
  },
  {
    keys: below('docker.task docker.plugin', 'container_exists_attempts'),
    effect: engine('docker: a name that is taken is tried as often as %j or %j say'),
  },
  { keys: below(PLUGINS, 'disable_log_collection'), effect: engine('%s: disable_log_collection reads no output') },
  { keys: below(PLUGINS, 'gc.container'), effect: engine('%s: with %j, an ended container is removed %i times') },
  {
    keys: below('docker.plugin.gc', 'image image_delay'),
    effect: engine('%s: with %j, an unused image is removed %i times'),
  },
  {
    keys: below('docker.plugin.gc.dangling_containers', 'enabled period creation_grace dry_run'),
    effect: engine('docker: dangling containers with %j are listed %i times and removed %i times'),
  },
  {
    keys: [...below(PLUGINS, 'infra_image'), 'docker.plugin.infra_image_pull_timeout'],
    effect: engine('%s: the network of a group pulls infra_image, within the limit of %j'),
  },

  {
    keys: below('raw_exec.task', 'cgroup_v1_override cgroup_v2_override'),
    outcome: 'ignored',
    note: 'The agent chooses the cgroup of each task.',
  },
  {
    keys: ['raw_exec.plugin.no_cgroups'],
    outcome: 'ignored',
    note: 'Tasks get cgroups wherever the agent can create them.',
  },
  { keys: ['exec.plugin.no_pivot_root'], outcome: 'ignored', note: 'A task always has a root directory of its own.' },
  { keys: ['docker.task.cpuset_cpus'], outcome: 'ignored', note: 'Use `resources { cores }`.' },
  {
    keys: below('docker.task.auth', 'email server_address'),
    outcome: 'ignored',
    note: 'The user and the password go to the registry of the image.',
  },
  { keys: ['docker.task.isolation'], outcome: 'refused', note: 'There are no Windows containers.' },
  {
    keys: ['docker.plugin.windows_allow_insecure_container_admin'],
    outcome: 'ignored',
    note: 'There are no Windows containers.',
  },
  {
    keys: ['docker.plugin.nvidia_runtime'],
    outcome: 'ignored',
    note: 'There are no device plugins; set `runtime` in the task.',
  },
  {
    keys: below('podman.task', 'init_path socket'),
    outcome: 'refused',
    note: 'The driver uses one socket, and the init program of the engine.',
  },
  {
    keys: ['podman.task.auth.tls_verify'],
    outcome: 'refused',
    note: 'Instead of `false`, list the registry as insecure in the configuration of Podman.',
  },
  {
    keys: ['podman.plugin.recover_stopped'],
    outcome: 'ignored',
    note: 'A container that has ended without the agent counts as ended.',
  },
];
