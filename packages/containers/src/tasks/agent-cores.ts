import { coresText, parseCores } from '@steppe/values/internal';

/**
 * The cores to which the agent is confined, such as `0-3`; empty if it may use all.
 * @param status - in the format of `/proc/self/status`, whose list also has processors that could be plugged in later
 * @param online - the processors that exist, as a list
 */
export function agentCores(status: string, online: string): string {
  const allowed = new Set(parseCores(/^Cpus_allowed_list:\s*(\S+)$/m.exec(status)?.[1] ?? ''));
  const all = parseCores(online) ?? [];
  const usable = all.filter((core) => allowed.has(core));
  return usable.length === all.length ? '' : coresText(usable);
}
