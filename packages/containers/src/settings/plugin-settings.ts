import { isObject } from '@steppe/values/internal';
import { containersError } from '../errors.js';
import { DEFAULT_CAPABILITIES } from '@steppe/client/internal';
import { readIsolationSettings } from './isolation-settings.js';
import { SettingsReader, type Fields } from './settings-reader.js';
import { durationMs } from './task-settings.js';

/** The `config` block of `plugin "docker"`. Durations are in milliseconds. */
export type PluginSettings = ReturnType<typeof settingsFrom>;

/** Differs from Nomad, whose files of 2 MB a burst overwrites before they are read. */
export const DEFAULT_LOGGING: { type: string; config: Readonly<Record<string, string>> } = {
  type: 'json-file',
  config: { 'max-file': '2', 'max-size': '25m' },
};

const MINUTE_MS = 60_000;
const PAUSE_IMAGE = 'registry.k8s.io/pause';
/** Devices that give access to neither the node's disks nor its memory. */
const DEFAULT_DEVICES: readonly string[] = [
  'null zero full random urandom tty fuse kvm net/tun',
  'dri dri/* kfd nvidia* accel/* apex_*',
  'snd snd/* dvb dvb/* video* serial/* ttyUSB* ttyACM* ttyAMA*',
].flatMap((names) => names.split(' ').map((name) => `/dev/${name}`));
const ARCHITECTURES: Readonly<Record<string, string>> = { x64: 'amd64' };

/**
 * @param config - as decoded from the agent's configuration; `undefined` for the defaults
 * @throws PLUGIN_CONFIG_INVALID
 */
export function readPluginSettings(config: unknown): PluginSettings {
  const reader = new SettingsReader(blockOf(config));
  const problems: string[] = [];
  const settings = settingsFrom(reader, (problem) => problems.push(problem));
  const [problem] = [...reader.problems(), ...problems];
  if (problem !== undefined) throw pluginInvalid('docker', problem);
  return settings;
}

export const pluginInvalid = (plugin: string, problem: string) =>
  containersError({ code: 'PLUGIN_CONFIG_INVALID', plugin }, `plugin ${JSON.stringify(plugin)}: ${problem}`);

/** In JSON, a block may be a list of objects. */
export const blockOf = (config: unknown): Fields =>
  Object.assign({}, ...(Array.isArray(config) ? config : [config]).filter(isObject));

function settingsFrom(reader: SettingsReader, problem: (text: string) => void) {
  /** Reads a duration. @param key - its name in error messages */
  const duration = (block: SettingsReader, name: string, fallback: string, key = name): number => {
    const text = block.text(name) || fallback;
    const ms = durationMs(text);
    if (ms === undefined) problem(`failed to parse '${key}' duration: invalid duration ${JSON.stringify(text)}`);
    return ms ?? 0;
  };
  const atLeastMinute = (name: string, ms: number): number => {
    if (ms < MINUTE_MS) problem(`${name} is less than minimum, 1m0s`);
    return ms;
  };
  return {
    endpoint: reader.text('endpoint'),
    tls: reader.block('tls', (block) => ({ cert: block.text('cert'), key: block.text('key'), ca: block.text('ca') })),
    auth: reader.block('auth', (block) => ({ config: block.text('config'), helper: block.text('helper') })),
    allowPrivileged: reader.flag('allow_privileged'),
    volumes: reader.block('volumes', (block) => ({
      enabled: block.flag('enabled'),
      selinuxLabel: block.text('selinuxlabel'),
    })),
    /** Whether `selinux_label` of a `volume_mount` applies. Nomad's `docker` driver ignores it. */
    labelsHostVolumes: false,
    allowCaps: reader.has('allow_caps') ? reader.texts('allow_caps') : DEFAULT_CAPABILITIES,
    allowDevices: reader.has('allow_devices') ? reader.texts('allow_devices') : DEFAULT_DEVICES,
    allowRuntimes: reader.has('allow_runtimes') ? reader.texts('allow_runtimes') : ['runc', 'nvidia'],
    gc: reader.block('gc', (block) => ({
      image: block.flag('image', true),
      imageDelayMs: duration(block, 'image_delay', '3m'),
      container: block.flag('container', true),
      dangling: block.block('dangling_containers', (dangling) => ({
        enabled: dangling.flag('enabled', true),
        periodMs: duration(dangling, 'period', '5m'),
        creationGraceMs: atLeastMinute('creation_grace', duration(dangling, 'creation_grace', '5m')),
        dryRun: dangling.flag('dry_run'),
      })),
    })),
    imagePullTimeoutMs: duration(reader, 'image_pull_timeout', '5m'),
    pullActivityTimeoutMs: atLeastMinute('pull_activity_timeout', duration(reader, 'pull_activity_timeout', '2m')),
    infraImage: reader.text('infra_image') || `${PAUSE_IMAGE}-${ARCHITECTURES[process.arch] ?? process.arch}:3.3`,
    infraImagePullTimeoutMs: duration(reader, 'infra_image_pull_timeout', '5m'),
    extraLabels: reader.texts('extra_labels'),
    logging: reader.has('logging')
      ? reader.block('logging', (block) => ({ type: block.text('type', 'json-file'), config: block.map('config') }))
      : DEFAULT_LOGGING,
    ...readIsolationSettings(reader),
    containerExistsAttempts: reader.number('container_exists_attempts', 5),
    oomScoreAdj: reader.number('oom_score_adj'),
    disableLogCollection: reader.flag('disable_log_collection'),
    allowedModes: reader.block('allowed_modes', (block) => ({
      pid: block.texts('pid'),
      ipc: block.texts('ipc'),
      userns: block.texts('userns'),
      uts: block.texts('uts'),
    })),
    nvidiaRuntime: reader.text('nvidia_runtime', 'nvidia'),
    allowInsecureAdmin: reader.flag('windows_allow_insecure_container_admin'),
  };
}
