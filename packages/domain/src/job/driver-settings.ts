import type { BlockType, ValueType } from './definition/value-type.js';

type Fields = BlockType['fields'];

const TEXT: ValueType = { kind: 'text' };
const SCALAR: ValueType = { kind: 'scalar' };
const FLAG: ValueType = { kind: 'flag' };
const INTEGER: ValueType = { kind: 'integer' };
const DURATION: ValueType = { kind: 'duration' };
const LIST: ValueType = { kind: 'list', of: SCALAR };
const MAP: ValueType = { kind: 'map', of: SCALAR };

const all = (type: ValueType, names: string): Fields =>
  Object.fromEntries(names.split(/\s+/).map((name) => [name, type]));
const choice = (...choices: readonly string[]): ValueType => ({ kind: 'choice', choices });
const block = (fields: Fields): BlockType => ({ kind: 'block', fields });
const driver = (required: string, others: Fields): BlockType => ({
  ...block({ [required]: TEXT, ...others }),
  required: [required],
});

const MOUNT = block({
  ...all(TEXT, 'type target source'),
  readonly: FLAG,
  bind_options: block({ propagation: TEXT }),
  tmpfs_options: block(all(INTEGER, 'size mode')),
  volume_options: block({ no_copy: FLAG, labels: MAP, driver_config: block({ name: TEXT, options: MAP }) }),
});

const SANDBOX: Fields = {
  args: LIST,
  work_dir: TEXT,
  ...all(choice('private', 'host'), 'pid_mode ipc_mode'),
  ...all(LIST, 'cap_add cap_drop'),
};

const CONTAINER: Fields = {
  ...all(TEXT, 'command hostname ipc_mode ipv4_address ipv6_address network_mode'),
  ...all(LIST, 'args cap_add cap_drop extra_hosts ports security_opt volumes'),
  ...all(FLAG, 'auth_soft_fail cpu_hard_limit force_pull init privileged readonly_rootfs tty'),
  ...all(INTEGER, 'cpu_cfs_period oom_score_adj pids_limit'),
  ...all(MAP, 'labels port_map sysctl ulimit'),
  image_pull_timeout: DURATION,
};

/** The `config` of each built-in driver. */
export const DRIVER_CONFIGS = {
  exec: driver('command', SANDBOX),
  java: block({ ...all(TEXT, 'jar_path class class_path'), jvm_options: LIST, ...SANDBOX }),
  raw_exec: driver('command', {
    args: LIST,
    work_dir: TEXT,
    denied_envvars: LIST,
    oom_score_adj: INTEGER,
    cgroup_v2_override: TEXT,
    cgroup_v1_override: MAP,
  }),
  node: driver('module', {
    run: choice('program', 'function'),
    args: LIST,
    isolation: choice('process', 'thread', 'sandbox'),
    heartbeat: DURATION,
    executable: TEXT,
    executable_version: TEXT,
    work_dir: TEXT,
  }),
  docker: driver('image', {
    ...CONTAINER,
    ...all(TEXT, 'cgroupns cpuset_cpus isolation load mac_address pid_mode runtime userns_mode uts_mode'),
    ...all(TEXT, 'volume_driver work_dir'),
    ...all(LIST, 'dns_options dns_search_domains dns_servers entrypoint group_add network_aliases'),
    ...all(FLAG, 'advertise_ipv6_address interactive'),
    ...all(INTEGER, 'container_exists_attempts memory_hard_limit shm_size'),
    ...all({ kind: 'list', of: { ...MOUNT, name: 'DockerMount' } }, 'mount mounts'),
    auth: block(all(TEXT, 'username password email server_address')),
    devices: { kind: 'list', of: block(all(TEXT, 'host_path container_path cgroup_permissions')) },
    healthchecks: block({ disable: FLAG }),
    logging: block({ type: TEXT, driver: TEXT, config: MAP }),
    storage_opt: MAP,
  }),
  podman: driver('image', {
    ...CONTAINER,
    ...all(TEXT, 'apparmor_profile arch os static_mac userns variant working_dir'),
    ...all(SCALAR, 'memory_reservation memory_swap shm_size'),
    ...all(LIST, 'devices selinux_opts static_ips tmpfs'),
    auth: block({ username: TEXT, password: TEXT, tls_verify: FLAG }),
    entrypoint: { kind: 'oneOrList', of: SCALAR },
    logging: block({ driver: TEXT, options: MAP }),
    memory_swappiness: INTEGER,
  }),
} as const;

/** The keys of `config` for each built-in driver; the first one is required, or for `java` one of the first two. */
export const DRIVER_SETTINGS = Object.fromEntries<readonly string[]>(
  Object.entries(DRIVER_CONFIGS).map(([name, { fields }]) => [name, Object.keys(fields)]),
) as Readonly<Record<keyof typeof DRIVER_CONFIGS, readonly string[]>>;
