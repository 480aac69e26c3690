import { clientError } from '../../errors.js';

/** Capabilities of containers, and of `exec` tasks that run as root, unless the node or the job says otherwise. */
export const DEFAULT_CAPABILITIES: readonly string[] = [
  'audit_write',
  'chown',
  'dac_override',
  'fowner',
  'fsetid',
  'kill',
  'mknod',
  'net_bind_service',
  'setfcap',
  'setgid',
  'setpcap',
  'setuid',
  'sys_chroot',
];

/**
 * The default capabilities that do not allow privilege escalation. With any of the others, a task could become root, or
 * reach files or processes that its user cannot.
 */
export const UNPRIVILEGED_CAPABILITIES: readonly string[] = [
  'audit_write',
  'net_bind_service',
  'setpcap',
  'sys_chroot',
];

const ALL = 'all';

export const hasCapability = (capabilities: readonly string[], name: string): boolean =>
  capabilities.includes(name) || capabilities.includes(ALL);

export interface CapabilityRequest {
  readonly add: readonly string[];
  readonly drop: readonly string[];
  /** The capabilities that the task has unless it drops them. */
  readonly defaults: readonly string[];
  /** The capabilities that the node allows. */
  readonly allowed: readonly string[];
}

/**
 * Capabilities of a task, sorted; `all` alone stands for every one that the kernel knows.
 * @throws DRIVER_START_REFUSED if the task asks for one that the node does not allow
 */
export function capabilitiesOf(request: CapabilityRequest): readonly string[] {
  const [add, drop, allowed] = [request.add, request.drop, request.allowed].map((names) => new Set(names.map(plain)));
  const isAllowed = (name: string): boolean => allowed?.has(ALL) === true || allowed?.has(name) === true;
  const refused = [...(add ?? [])].filter((name) => !isAllowed(name)).toSorted();
  if (refused.length > 0) {
    const message = `driver does not allow the following capabilities: ${refused.join(', ')} (see allow_caps of the plugin)`;
    throw clientError({ code: 'DRIVER_START_REFUSED' }, message);
  }
  if (add?.has(ALL) === true) return [ALL];
  const kept = request.defaults.filter((name) => isAllowed(name) && drop?.has(ALL) !== true && !drop?.has(name));
  return [...new Set([...kept, ...(add ?? [])])].toSorted();
}

const plain = (name: string): string => name.toLowerCase().replace(/^cap_/, '');
