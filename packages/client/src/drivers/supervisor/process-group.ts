import { readFileSync } from 'node:fs';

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
