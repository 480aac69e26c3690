import { startRefused } from '../errors.js';
import type { PluginSettings } from '../settings/plugin-settings.js';
import type { TaskSettings } from '../settings/task-settings.js';
import { UNMASKING } from './host-access.js';
import { isNameInAllocation } from './names.js';

/** A mode that names an existing namespace. This matches more than today's engines accept. */
const JOINING = /(?:^|[,\s])(?:container:|ns:|pod:|\/)/i;

/** The options that keep the engine's confinement. Those that weaken it have too many spellings for a list. */
const CONFINED: readonly RegExp[] = [
  /^no-new-privileges(?:[=:](?:true|t|1))?$/i,
  /^apparmor[=:](?:docker-default|containers-default-[\d.]+)?$/,
  /^mask=[^,=]+$/,
  // These have a permission of their own.
  UNMASKING,
];

/**
 * Checks that a container stays out of the namespaces of other allocations, and confined by its engine.
 * @throws DRIVER_START_REFUSED for what the plugin's settings do not allow
 */
export function requireIsolation(settings: TaskSettings, plugin: PluginSettings, allocId: string): void {
  if (!plugin.allowForeignNamespaces) {
    const modes = {
      network: settings.networkMode,
      PID: settings.pidMode,
      IPC: settings.ipcMode,
      UTS: settings.utsMode,
      user: settings.usernsMode,
      cgroup: settings.cgroupns,
    };
    for (const [kind, mode] of Object.entries(modes)) {
      if (!isForeign(mode, allocId)) continue;
      throw startRefused(
        `the ${kind} namespace ${JSON.stringify(mode)} needs allow_foreign_namespaces = true in the node's plugin, ` +
          'because it does not name a container of this allocation',
      );
    }
  }
  if (!plugin.allowUnconfined) {
    const option = settings.securityOpt.find((each) => !CONFINED.some((pattern) => pattern.test(each)));
    if (option !== undefined) {
      throw startRefused(
        `the security option ${JSON.stringify(option)} needs allow_unconfined = true in the node's plugin`,
      );
    }
  }
}

function isForeign(mode: string, allocId: string): boolean {
  const name = /^container:\/?([\w.-]+)$/.exec(mode)?.[1];
  return name === undefined ? JOINING.test(mode) : !isNameInAllocation(name, allocId);
}
