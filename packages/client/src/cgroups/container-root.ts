// In cgroup v2, a cgroup with processes cannot pass controllers on to its children. Only the machine's root is exempt.
// The root that a container sees is an ordinary cgroup, and all its processes start there.
import { PROCESSES } from '@steppe/runtime/internal';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isWritten, readCgroupFile, wordsOf } from './cgroup-files.js';

/** Where the processes of the container go. */
const LEAF = 'init';
/** Processes may fork while others are being moved. */
const MAX_ROUNDS = 100;

/** The facts that decide whether the agent may move the processes in the mounted root. */
export interface RootFacts {
  /** As listed in the root; 0 for a process of another PID namespace. */
  readonly pids: readonly number[];
  /** Whether the mount shows the agent's own cgroup namespace, whose root the kernel treats as delegated. */
  readonly isOwnNamespace: boolean;
  /** The name of PID 1, and its cgroup relative to the agent's cgroup namespace. */
  readonly init: { readonly name: string; readonly cgroup: string };
}

/** Why the processes in the root must stay there; `undefined` if they can be moved. */
export function reasonToStay({ pids, isOwnNamespace, init }: RootFacts): string | undefined {
  if (!isOwnNamespace) return "it is not the root of the agent's cgroup namespace";
  // A container that shares the machine's PID namespace sees a systemd that is outside.
  if (init.name === 'systemd' && !/^\/\.\.(\/|$)/.test(init.cgroup)) return 'systemd manages it';
  return pids.includes(0) ? 'some of them are in another PID namespace' : undefined;
}

/**
 * Enables controllers in the mounted root. In a container, its processes are first moved to a child.
 * @returns the cgroup to which processes were moved, if any. @throws an `Error` with the reason
 */
export function enableInRoot(root: string, controllers: string): string | undefined {
  const control = join(root, 'cgroup.subtree_control');
  const pidsInRoot = (): readonly number[] => wordsOf(join(root, 'cgroup.procs')).map(Number);
  // The machine's root has no type.
  const pids = existsSync(join(root, 'cgroup.type')) ? pidsInRoot() : [];
  if (pids.length === 0) {
    writeFileSync(control, controllers);
    copyLimit(root);
    return undefined;
  }
  const reason = reasonToStay({ pids, ...ownerFacts(root) });
  if (reason !== undefined) {
    throw new Error(`${root} cannot have both processes and limits below it, and they cannot be moved: ${reason}`);
  }
  // `cpu` alone can be enabled beside processes, as earlier releases did. No process can enter a child then.
  if (readCgroupFile(join(root, 'cgroup.type')).trim() === 'domain threaded') isWritten(control, '-cpu');
  const leaf = join(root, LEAF);
  unless('EEXIST', () => mkdirSync(leaf));
  for (let round = 1; ; round += 1) {
    // Writing 0 would move this process.
    for (const pid of pidsInRoot().filter((each) => each > 0))
      unless('ESRCH', () => writeFileSync(join(leaf, 'cgroup.procs'), `${pid}`));
    if (unless('EBUSY', () => writeFileSync(control, controllers))) break;
    if (round === MAX_ROUNDS)
      throw new Error(`${root} cannot have limits below it, because processes keep entering it`);
  }
  copyLimit(root);
  return leaf;
}

/** Programs such as Node.js size their heap by the limit of their own cgroup. The machine's root has none. */
function copyLimit(root: string): void {
  const limit = readCgroupFile(join(root, 'memory.max'));
  if (limit !== '') isWritten(join(root, LEAF, 'memory.max'), limit);
}

function ownerFacts(root: string): Omit<RootFacts, 'pids'> {
  const cgroupOf = (name: string): string =>
    /^0::(.*)$/m.exec(readCgroupFile(join(PROCESSES, name, 'cgroup')))?.[1] ?? '';
  return {
    isOwnNamespace: wordsOf(join(root, cgroupOf('self'), 'cgroup.procs')).includes(`${process.pid}`),
    init: { name: readCgroupFile(join(PROCESSES, '1', 'comm')).trim(), cgroup: cgroupOf('1') },
  };
}

/** @returns whether the action succeeded. @throws its errors, except the expected one */
function unless(code: string, action: () => void): boolean {
  try {
    action();
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== code) throw error;
    return false;
  }
}
