import { readFileSync } from 'node:fs';

/** Signals every process of a group. @returns whether there were any */
export function killGroup(pid: number, signal: NodeJS.Signals | 0): boolean {
  // 0 would signal our own group, and 1 every process.
  if (pid <= 1) return false;
  try {
    process.kill(-pid, signal);
    return true;
  } catch {
    return false;
  }
}

/** Signals one process, which may have exited. */
export function signalProcess(pid: number, signal: NodeJS.Signals | 0): void {
  try {
    process.kill(pid, signal);
  } catch {
    // It has already exited.
  }
}

/** The first child of a process; `undefined` if there is none. */
export function findChild(pid: number): number | undefined {
  try {
    const [child = ''] = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ');
    return child === '' ? undefined : Number(child);
  } catch {
    return undefined;
  }
}
