import { isAlive, processId } from '@steppe/runtime/internal';
import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';

const hasProc = (): boolean => existsSync('/proc/self/stat');

function attempt(read: () => string): string | undefined {
  try {
    return read();
  } catch {
    // The process has ended, or belongs to another user.
    return undefined;
  }
}

/** Tells a process from later ones with its ID, where the system has `/proc`. `undefined` if it has ended. */
export function startOf(pid: number): string | undefined {
  if (!hasProc()) return attempt(() => (process.kill(pid, 0) ? '0' : ''));
  return (isAlive(pid) && processId(pid).start) || undefined;
}

/** Whether a process runs with a file as its standard output. */
export function writesTo(pid: number, realPath: string): boolean {
  if (startOf(pid) === undefined) return false;
  // A rotated log has a suffix, and a deleted one a remark.
  return !hasProc() || attempt(() => readlinkSync(`/proc/${pid}/fd/1`))?.startsWith(realPath) === true;
}

/** The processes with a title that work below a directory. */
export function findProcessesIn(realPath: string, title: string): readonly number[] {
  return (hasProc() ? readdirSync('/proc') : [])
    .filter((name) => /^\d+$/.test(name))
    .filter((pid) => attempt(() => readlinkSync(`/proc/${pid}/cwd`))?.startsWith(`${realPath}/`))
    .filter((pid) => attempt(() => readFileSync(`/proc/${pid}/cmdline`, 'utf8'))?.startsWith(title))
    .map(Number);
}

/** The path has a remark if the file has since been deleted or replaced. */
export const executableOf = (pid: string): string | undefined => attempt(() => readlinkSync(`/proc/${pid}/exe`));
