import { DENIED_ID_SETTINGS, deniedIds, type DeniedIds } from '../denied-ids.js';
import { DriverConfig } from '../driver-config.js';
import { DEFAULT_CAPABILITIES, UNPRIVILEGED_CAPABILITIES } from './capabilities.js';

export type NamespaceMode = 'private' | 'host';

/** Settings of the `exec` driver on this node. */
export interface ExecOptions {
  /** Capabilities that tasks may have; `all` for every one. */
  readonly allowedCapabilities: readonly string[];
  /** Capabilities that tasks may have if their user is not root; default: `allowedCapabilities`. */
  readonly allowedUserCapabilities?: readonly string[];
  readonly pidMode: NamespaceMode;
  readonly ipcMode: NamespaceMode;
  /** Modes that a job may ask for besides `private` and the node's default; default: none. */
  readonly allowedModes?: Readonly<Record<'pid' | 'ipc', readonly string[]>>;
  /** Maps host paths to paths in the task, like `client.chroot_env`; default: the system's directories. */
  readonly chrootEnv?: Readonly<Record<string, string>> | undefined;
  /** Files and directories of the node that tasks must not see, such as the agent's keys; default: none. */
  readonly hiddenPaths?: readonly string[];
  /** Default: none. */
  readonly deniedIds?: DeniedIds;
  /** The seccomp filter of tasks; default: `strict`. */
  readonly seccomp?: 'default' | 'strict' | 'off';
}

/** `no_pivot_root` has no effect: a task always has its own root. */
const SETTINGS = [
  'allow_caps',
  'default_pid_mode',
  'default_ipc_mode',
  'allowed_modes',
  'no_pivot_root',
  'seccomp',
  ...DENIED_ID_SETTINGS,
];

/** Reads the `config` block of `plugin "exec"`. @throws DRIVER_CONFIG_INVALID */
export function execOptions(config: Readonly<Record<string, unknown>> = {}): ExecOptions {
  const settings = new DriverConfig('exec', config, SETTINGS);
  const allowed = settings.texts('allow_caps');
  const isDefault = !('allow_caps' in config);
  const modes = settings.block('allowed_modes', ['pid', 'ipc']);
  return {
    allowedCapabilities: isDefault ? DEFAULT_CAPABILITIES : allowed,
    ...(isDefault ? { allowedUserCapabilities: UNPRIVILEGED_CAPABILITIES } : {}),
    allowedModes: { pid: modes.texts('pid'), ipc: modes.texts('ipc') },
    pidMode: namespaceMode(settings, 'default_pid_mode', 'private'),
    ipcMode: namespaceMode(settings, 'default_ipc_mode', 'private'),
    deniedIds: deniedIds(settings),
    seccomp: settings.oneOf('seccomp', ['default', 'strict', 'off'], 'strict'),
  };
}

/**
 * Whether a task has a private namespace. In the host's, it could read the memory and files of other tasks with the
 * same user.
 * @throws DRIVER_CONFIG_INVALID
 */
export function taskNamespaceMode(config: DriverConfig, kind: 'pid' | 'ipc', options: ExecOptions): NamespaceMode {
  const fallback = options[`${kind}Mode`];
  const mode = namespaceMode(config, `${kind}_mode`, fallback);
  if (['private', fallback, ...(options.allowedModes?.[kind] ?? [])].includes(mode)) return mode;
  throw config.invalid(`${kind}_mode`, `needs allowed_modes { ${kind} = ["host"] } in the node's plugin "exec"`);
}

export const namespaceMode = (settings: DriverConfig, name: string, fallback: NamespaceMode): NamespaceMode =>
  settings.oneOf(name, ['private', 'host'], fallback);
