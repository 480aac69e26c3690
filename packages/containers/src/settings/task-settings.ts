import { nanosecondsToMs, parseGoDuration } from '@steppe/values';
import { containersError } from '../errors.js';
import { SettingsReader, type Fields } from './settings-reader.js';

/** The `config` block of a task with the `docker` driver. Settings that are not set are empty, 0 or false. */
export type TaskSettings = ReturnType<typeof settingsFrom>;
export type MountSettings = TaskSettings['mounts'][number];

/** @throws DRIVER_CONFIG_INVALID with all problems */
export function readTaskSettings(driver: string, config: Fields): TaskSettings {
  const reader = new SettingsReader(config);
  const settings = settingsFrom(reader);
  assertValid(driver, reader.problems());
  return settings;
}

/** Settings of a task that names only its image. */
export const plainTaskSettings = (image: string): TaskSettings => settingsFrom(new SettingsReader({ image }));

/** @throws DRIVER_CONFIG_INVALID in the form in which Nomad reports problems */
export function assertValid(driver: string, problems: readonly string[]): void {
  if (problems.length === 0) return;
  const lines = ['failed to parse config: ', ...problems].map((line) => `\t* ${line}\n`);
  throw containersError(
    { code: 'DRIVER_CONFIG_INVALID', driver },
    `${lines.length} errors occurred:\n${lines.join('')}\n`,
  );
}

/** Parses a duration such as `5m`; `undefined` if it is invalid. */
export function durationMs(text: string): number | undefined {
  try {
    return nanosecondsToMs(parseGoDuration(text));
  } catch {
    return undefined;
  }
}

/** Settings that only the driver `podman` offers, with their defaults. Sizes are in bytes. */
interface PodmanOnly {
  /** Mount options by path in the container. */
  readonly tmpfs: Readonly<Record<string, string>>;
  readonly memoryReservation: number;
  readonly memorySwap: number;
  readonly memorySwappiness: number | undefined;
  /** Path of an archive that contains the image, relative to the task's directory; empty for a named image. */
  readonly archive: string;
  /** Such as `linux/arm64`; empty for the engine's own. */
  readonly platform: string;
}
const ONLY_PODMAN: PodmanOnly = {
  tmpfs: {},
  memoryReservation: 0,
  memorySwap: 0,
  memorySwappiness: undefined,
  archive: '',
  platform: '',
};

function settingsFrom(reader: SettingsReader) {
  return {
    image: reader.requiredText('image').replace(/^https:\/\//, ''),
    command: reader.text('command'),
    args: reader.texts('args'),
    entrypoint: reader.texts('entrypoint'),
    workDir: reader.text('work_dir'),
    hostname: reader.text('hostname'),
    tty: reader.flag('tty'),
    interactive: reader.flag('interactive'),
    init: reader.flag('init'),
    healthchecks: reader.block('healthchecks', (block) => ({ disable: block.flag('disable') })),
    labels: reader.map('labels'),

    networkMode: reader.text('network_mode'),
    ports: reader.texts('ports'),
    portMap: reader.map('port_map'),
    dnsServers: reader.texts('dns_servers'),
    dnsSearchDomains: reader.texts('dns_search_domains'),
    dnsOptions: reader.texts('dns_options'),
    extraHosts: reader.texts('extra_hosts'),
    networkAliases: reader.texts('network_aliases'),
    ipv4Address: reader.text('ipv4_address'),
    ipv6Address: reader.text('ipv6_address'),
    macAddress: reader.text('mac_address'),
    advertiseIpv6: reader.flag('advertise_ipv6_address'),

    volumes: reader.texts('volumes'),
    volumeDriver: reader.text('volume_driver'),
    mounts: [...reader.blocks('mount', mountFrom), ...reader.blocks('mounts', mountFrom)],
    ...ONLY_PODMAN,
    readonlyRootfs: reader.flag('readonly_rootfs'),
    storageOpt: reader.map('storage_opt'),
    shmSize: reader.number('shm_size'),
    devices: reader.blocks('devices', (block) => ({
      hostPath: block.text('host_path'),
      containerPath: block.text('container_path'),
      permissions: block.text('cgroup_permissions'),
    })),

    privileged: reader.flag('privileged'),
    capAdd: reader.texts('cap_add'),
    capDrop: reader.texts('cap_drop'),
    ipcMode: reader.text('ipc_mode'),
    pidMode: reader.text('pid_mode'),
    usernsMode: reader.text('userns_mode'),
    utsMode: reader.text('uts_mode'),
    securityOpt: reader.texts('security_opt'),
    sysctl: reader.map('sysctl'),
    ulimit: reader.map('ulimit'),
    groupAdd: reader.texts('group_add'),
    runtime: reader.text('runtime'),
    cgroupns: reader.text('cgroupns'),
    pidsLimit: reader.number('pids_limit'),
    oomScoreAdj: reader.has('oom_score_adj') ? reader.number('oom_score_adj') : undefined,
    cpuHardLimit: reader.flag('cpu_hard_limit'),
    cpuCfsPeriod: reader.number('cpu_cfs_period'),
    memoryHardLimit: reader.number('memory_hard_limit'),
    cpusetCpus: reader.text('cpuset_cpus'),
    isolation: reader.text('isolation'),

    forcePull: reader.flag('force_pull'),
    imagePullTimeout: reader.text('image_pull_timeout'),
    load: reader.text('load'),
    auth: reader.block('auth', (block) => ({
      username: block.text('username'),
      password: block.text('password'),
      email: block.text('email'),
      serverAddress: block.text('server_address'),
    })),
    authSoftFail: reader.flag('auth_soft_fail'),
    logging: reader.block('logging', (block) => ({
      type: block.text('type', block.text('driver')),
      config: block.map('config'),
    })),
    containerExistsAttempts: reader.number('container_exists_attempts'),
  };
}

const mountFrom = (block: SettingsReader) => ({
  type: block.text('type', 'volume'),
  target: block.text('target'),
  source: block.text('source'),
  readonly: block.flag('readonly'),
  propagation: block.block('bind_options', (options) => options.text('propagation')),
  tmpfs: block.block('tmpfs_options', (options) => ({ size: options.number('size'), mode: options.number('mode') })),
  volume: block.block('volume_options', (options) => ({
    noCopy: options.flag('no_copy'),
    labels: options.map('labels'),
    driver: options.block('driver_config', (driver) => ({
      name: driver.text('name'),
      options: driver.map('options'),
    })),
  })),
});
