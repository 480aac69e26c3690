import { parseMountInfo, mountOf } from '@steppe/runtime/internal';
import { existsSync, readFileSync, readlinkSync, realpathSync } from 'node:fs';
import { dirname } from 'node:path';
import { runProgram } from '../host/run-program.js';

const CAP_SYS_ADMIN = 1n << 21n;
/** Keeps the programs from resolving a pinned path themselves, which a task could redirect, and from running helpers. */
const VERBATIM = ['--no-mtab', '--no-canonicalize', '--internal-only'];

export const mount = (...args: readonly string[]): Promise<string> => runProgram('mount', [...VERBATIM, ...args]);

/** Detaches mounts, even if files in them are still open. */
export const unmount = (paths: readonly string[]): Promise<string> =>
  runProgram('umount', [...VERBATIM, '--lazy', ...paths]);

/** Why this agent cannot create mounts below a directory that a container engine would see; `undefined` if it can. */
export function mountProblem(directory: string): string | undefined {
  if (process.platform !== 'linux') return 'the node does not run Linux';
  const [, effective = '0'] = /^CapEff:\s*(\w+)$/m.exec(readFileSync('/proc/self/status', 'utf8')) ?? [];
  if (process.getuid?.() !== 0 || (BigInt(`0x${effective}`) & CAP_SYS_ADMIN) === 0n) {
    return 'the agent does not run as root with CAP_SYS_ADMIN';
  }
  if (!existsSync(directory)) return mountProblem(dirname(directory));
  return propagationProblem(
    realpathSync(directory),
    readFileSync('/proc/self/mountinfo', 'utf8'),
    sharesMountsWithInit(),
  );
}

/** Why new mounts below a directory would stay in the agent's mount namespace. @param table - its `mountinfo` */
export function propagationProblem(directory: string, table: string, isNamespaceOfInit: boolean): string | undefined {
  const mounts = parseMountInfo(table);
  const { isShared = false, isSlave = false } = mountOf(directory, mounts) ?? {};
  if (isSlave && !isNamespaceOfInit) {
    return 'the agent has a mount namespace of its own, such as that of a systemd unit with PrivateTmp';
  }
  const hasOutsideEngine = mounts.some(({ mountpoint }) => /\/(?:docker|podman)\.sock$/.test(mountpoint));
  return hasOutsideEngine && !isShared
    ? 'the agent runs in a container, and its data directory is not mounted with rshared'
    : undefined;
}

function sharesMountsWithInit(): boolean {
  try {
    return readlinkSync('/proc/self/ns/mnt') === readlinkSync('/proc/1/ns/mnt');
  } catch {
    // Hidden from an agent without CAP_SYS_PTRACE.
    return false;
  }
}
