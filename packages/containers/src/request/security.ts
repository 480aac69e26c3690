import { resolve } from 'node:path';
import { startRefused } from '../errors.js';
import { matchesAny } from '../glob.js';
import type { PluginSettings } from '../settings/plugin-settings.js';
import type { TaskSettings } from '../settings/task-settings.js';
import { seccompProfile } from './seccomp-profile.js';

const OWN_SECCOMP = /^seccomp[=:](?!unconfined$)(.+)$/;

/** The files that {@link securityOptions} reads. */
export const seccompFiles = (options: readonly string[], taskDir: string): readonly string[] =>
  options.flatMap((option) => OWN_SECCOMP.exec(option)?.[1] ?? []).map((file) => resolve(taskDir, file));

/** @throws DRIVER_START_REFUSED for an option in another form, or an unreadable seccomp profile */
export const securityOptions = (options: readonly string[], taskDir: string): readonly string[] =>
  options.map((option) => {
    if (option !== 'no-new-privileges' && !/[=:]/.test(option)) {
      throw startRefused(`invalid security_opt: ${JSON.stringify(option)}`);
    }
    const file = OWN_SECCOMP.exec(option)?.[1];
    if (file === undefined) return option;
    // Engines expect the profile itself.
    return `seccomp=${JSON.stringify(seccompProfile(file, taskDir))}`;
  });

/**
 * Namespaces that the container shares with the node or with other containers.
 * @throws DRIVER_START_REFUSED for those that the plugin's settings do not allow
 */
export function namespaceModes(
  { ipcMode, pidMode, usernsMode, utsMode }: Pick<TaskSettings, 'ipcMode' | 'pidMode' | 'usernsMode' | 'utsMode'>,
  { allowPrivileged, allowedModes }: Pick<PluginSettings, 'allowPrivileged' | 'allowedModes'>,
) {
  const check = (name: string, mode: string, allowed: readonly string[]): string => {
    if (mode === '' || allowPrivileged || matchesAny(allowed, mode)) return mode;
    throw startRefused(`cannot apply "${name}" configuration`);
  };
  return {
    IpcMode: check('ipc_mode', ipcMode, allowedModes.ipc),
    PidMode: check('pid_mode', pidMode, allowedModes.pid),
    UsernsMode: check('userns_mode', usernsMode, allowedModes.userns),
    UTSMode: check('uts_mode', utsMode, allowedModes.uts),
  };
}
