import { parseByteSize } from '@steppe/domain';
import { errorMessage } from '@steppe/values';
import { isIPv4, isIPv6 } from 'node:net';
import { containersError } from '../errors.js';
import { SettingsReader, type Fields } from '../settings/settings-reader.js';
import { assertValid, plainTaskSettings, type TaskSettings } from '../settings/task-settings.js';

export interface PodmanTaskContext {
  readonly allocId: string;
  /** Name servers of the plugin's settings. */
  readonly dnsServers: readonly string[];
}

const ARCHIVE = /^(?:oci|docker)-archive:(.+)$/;
const UNSUPPORTED = ['init_path', 'socket'];

/**
 * Reads the `config` block of a task with the `podman` driver, whose settings differ from those of `docker` in names and
 * forms. @throws DRIVER_CONFIG_INVALID with all problems
 */
export function readPodmanTaskSettings(config: Fields, context: PodmanTaskContext): TaskSettings {
  const reader = new SettingsReader(config);
  const unsupported = UNSUPPORTED.find((name) => reader.has(name));
  if (unsupported !== undefined) throw invalid(`setting ${JSON.stringify(unsupported)} is not supported`);
  const settings = settingsFrom(reader, context);
  assertValid('podman', reader.problems());
  return settings;
}

function settingsFrom(reader: SettingsReader, { allocId, dnsServers }: PodmanTaskContext): TaskSettings {
  const image = reader.requiredText('image').replace(/^docker:\/\//, '');
  const archive = ARCHIVE.exec(image)?.[1] ?? '';
  const ips = reader.texts('static_ips');
  return {
    ...plainTaskSettings(image),
    archive,
    command: reader.text('command'),
    args: reader.texts('args'),
    entrypoint: reader.textOrTexts('entrypoint'),
    workDir: reader.text('working_dir'),
    hostname: reader.text('hostname'),
    tty: reader.flag('tty'),
    init: reader.flag('init'),
    labels: reader.map('labels'),
    networkMode: reader.text('network_mode').replace(/^task:(.+)$/, `container:$1-${allocId}`),
    ports: reader.texts('ports'),
    portMap: reader.map('port_map'),
    dnsServers,
    extraHosts: reader.texts('extra_hosts'),
    ipv4Address: reader.text('ipv4_address', ips.find(isIPv4)),
    ipv6Address: reader.text('ipv6_address', ips.find(isIPv6)),
    macAddress: reader.text('static_mac'),
    volumes: reader.texts('volumes'),
    tmpfs: Object.fromEntries(reader.texts('tmpfs').map(tmpfsOf)),
    readonlyRootfs: reader.flag('readonly_rootfs'),
    shmSize: bytes(reader, 'shm_size'),
    devices: reader.texts('devices').map((device) => {
      const [hostPath = '', containerPath = '', permissions = ''] = device.split(':');
      return { hostPath, containerPath, permissions };
    }),
    privileged: reader.flag('privileged'),
    capAdd: reader.texts('cap_add'),
    capDrop: reader.texts('cap_drop'),
    ipcMode: reader.text('ipc_mode'),
    usernsMode: reader.text('userns'),
    securityOpt: [
      ...reader.texts('security_opt'),
      ...reader.texts('selinux_opts').map((option) => `label=${option}`),
      ...(reader.has('apparmor_profile') ? [`apparmor=${reader.text('apparmor_profile')}`] : []),
    ],
    sysctl: reader.map('sysctl'),
    ulimit: reader.map('ulimit'),
    pidsLimit: reader.number('pids_limit'),
    oomScoreAdj: reader.has('oom_score_adj') ? reader.number('oom_score_adj') : undefined,
    cpuHardLimit: reader.flag('cpu_hard_limit'),
    cpuCfsPeriod: reader.number('cpu_cfs_period'),
    memoryReservation: bytes(reader, 'memory_reservation'),
    memorySwap: bytes(reader, 'memory_swap'),
    memorySwappiness: reader.has('memory_swappiness') ? reader.number('memory_swappiness') : undefined,
    forcePull: reader.flag('force_pull'),
    imagePullTimeout: reader.text('image_pull_timeout'),
    platform: platformOf(reader),
    auth: reader.block('auth', (block) => {
      if (!block.flag('tls_verify', true)) {
        throw invalid(
          'auth.tls_verify = false is not supported; list the registry as insecure in the configuration of podman',
        );
      }
      return { username: block.text('username'), password: block.text('password'), email: '', serverAddress: '' };
    }),
    authSoftFail: reader.flag('auth_soft_fail'),
    logging: reader.block('logging', (block) => logsOf(block)),
  };
}

/** The driver `nomad` stands for the engine's own, whose logs can be read. */
export const logsOf = (block: SettingsReader) => ({
  type: block.text('driver').replace(/^nomad$/, ''),
  config: block.map('options'),
});

function platformOf(reader: SettingsReader): string {
  const [os, arch, variant] = [reader.text('os'), reader.text('arch'), reader.text('variant')];
  if (os === '' && arch === '') return '';
  return [os || 'linux', arch, variant].filter((part) => part !== '').join('/');
}

const tmpfsOf = (mount: string): readonly [string, string] => {
  const at = mount.indexOf(':');
  return at === -1 ? [mount, ''] : [mount.slice(0, at), mount.slice(at + 1)];
};

/** Reads a size such as `100m`. */
function bytes(reader: SettingsReader, name: string): number {
  const text = reader.text(name);
  if (text === '') return 0;
  try {
    return parseByteSize(text);
  } catch (error) {
    throw invalid(`${name}: ${errorMessage(error)}`);
  }
}

const invalid = (problem: string) =>
  containersError({ code: 'DRIVER_CONFIG_INVALID', driver: 'podman' }, `podman: ${problem}`);
