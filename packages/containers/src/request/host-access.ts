import { startRefused } from '../errors.js';
import { matchesAny } from '../glob.js';
import type { PluginSettings } from '../settings/plugin-settings.js';
import type { TaskSettings } from '../settings/task-settings.js';

/** Podman's options that expose the kernel's settings in `/proc` and `/sys`, with which root can run any program. */
export const UNMASKING = /^(?:unmask|systempaths|proc-opts)[=:]/;

/**
 * Checks the settings besides mounts through which a container or its engine would reach the node's files.
 * @throws DRIVER_START_REFUSED for those that the plugin's settings do not allow
 */
export function requireHostAccess(settings: TaskSettings, plugin: PluginSettings): void {
  if (!plugin.allowPrivileged) {
    // After a symlink, `..` does not lead where it seems to.
    const isAllowed = (path: string): boolean =>
      !path.split('/').includes('..') && matchesAny(plugin.allowDevices, path);
    const device = settings.devices.find(({ hostPath }) => hostPath !== '' && !isAllowed(hostPath));
    if (device !== undefined) {
      throw startRefused(`device ${JSON.stringify(device.hostPath)} is not in allow_devices of the plugin`);
    }
    const option = settings.securityOpt.find((each) => UNMASKING.test(each));
    if (option !== undefined) {
      throw startRefused(`security_opt ${JSON.stringify(option)} needs allow_privileged in the plugin`);
    }
  }
  if (plugin.volumes.enabled) return;
  if (Object.keys(settings.logging.config).some((name) => name.toLowerCase() === 'path')) {
    throw startRefused('volumes are not enabled; cannot write logs to a host path');
  }
  // Such as Podman's `upperdir=`.
  const volume = settings.volumes.find((each) => each.split(':').slice(2).join(':').includes('='));
  if (volume !== undefined) {
    throw startRefused(`volumes are not enabled; cannot use options with values: ${JSON.stringify(volume)}`);
  }
}
