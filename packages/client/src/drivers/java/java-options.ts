import { DriverConfig } from '../driver-config.js';
import { namespaceMode, type ExecOptions } from '../exec/exec-options.js';

/**
 * Reads the `config` block of `plugin "java"`. What it leaves out comes from `exec`, so that this driver is no way
 * around that one's restrictions. @throws DRIVER_CONFIG_INVALID
 */
export function javaOptions(config: Readonly<Record<string, unknown>>, exec: ExecOptions): ExecOptions {
  const settings = new DriverConfig('java', config, ['allow_caps', 'default_pid_mode', 'default_ipc_mode']);
  const allowed = settings.texts('allow_caps');
  return {
    ...exec,
    ...('allow_caps' in config && { allowedCapabilities: allowed, allowedUserCapabilities: allowed }),
    pidMode: namespaceMode(settings, 'default_pid_mode', exec.pidMode),
    ipcMode: namespaceMode(settings, 'default_ipc_mode', exec.ipcMode),
  };
}
