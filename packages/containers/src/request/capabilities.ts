import { DEFAULT_CAPABILITIES } from '@steppe/client/internal';
import { startRefused } from '../errors.js';

/** The capabilities that engines give to every container. */
const ENGINE_DEFAULTS = [...DEFAULT_CAPABILITIES, 'net_raw'];
const OTHERS = `
  audit_control audit_read block_suspend bpf checkpoint_restore dac_read_search ipc_lock ipc_owner
  lease linux_immutable mac_admin mac_override net_admin net_broadcast perfmon sys_admin sys_boot
  sys_module sys_nice sys_pacct sys_ptrace sys_rawio sys_resource sys_time sys_tty_config syslog
  wake_alarm`
  .trim()
  .split(/\s+/);
const ALL = 'all';

export interface CapabilityLists {
  readonly add: readonly string[];
  readonly drop: readonly string[];
}

/**
 * Returns the capabilities to add to and drop from the engine's defaults. @param allowed - the capabilities that tasks may have
 * @throws DRIVER_START_REFUSED if the task wants others
 */
export function capabilities({ add, drop }: CapabilityLists, allowed: readonly string[]): CapabilityLists {
  const permitted = expanded(allowed);
  const wanted = normalized(add);
  const refused = expanded(wanted).filter((name) => !permitted.includes(name));
  if (refused.length > 0) {
    throw startRefused(`driver does not allow the following capabilities: ${refused.toSorted().join(', ')}`);
  }
  const unwanted = normalized(drop);
  const withheld = ENGINE_DEFAULTS.filter((name) => !permitted.includes(name));
  return { add: sent(wanted), drop: sent([...new Set([...unwanted, ...withheld])]) };
}

/** As engines expect them: `CAP_X`, or `ALL` alone. */
const sent = (names: readonly string[]): readonly string[] =>
  names.includes(ALL) ? ['ALL'] : names.map((name) => `CAP_${name.toUpperCase()}`).toSorted();

/** Lower case, without the prefix. */
const normalized = (names: readonly string[]): readonly string[] =>
  names.map((name) => name.toLowerCase().replace(/^cap_/, ''));

const expanded = (names: readonly string[]): readonly string[] => {
  const plain = normalized(names);
  return plain.includes(ALL) ? [...ENGINE_DEFAULTS, ...OTHERS] : plain;
};
