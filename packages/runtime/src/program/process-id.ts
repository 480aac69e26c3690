import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Process information on Linux. */
export const PROCESSES = '/proc';

/** Identifies a process even if its pid is reused later. */
export interface ProcessId {
  readonly pid: number;
  /** Start time in ticks since boot, which distinguishes processes that reuse a pid. Empty if the system does not report it. */
  readonly start: string;
  /** The boot id, because pids and ticks repeat after a reboot. Absent if unknown. */
  readonly boot?: string | undefined;
}

/** Whether a process is running. Zombies do not count. */
export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
  return statOf(pid)?.[STATE] !== 'Z';
}

const startOf = (pid: number): string => statOf(pid)?.[START] ?? '';

let cachedBootId: string | undefined;

function bootId(): string {
  try {
    cachedBootId ??= readFileSync(join(PROCESSES, 'sys/kernel/random/boot_id'), 'utf8').trim();
  } catch {
    return '';
  }
  return cachedBootId;
}

export function processId(pid: number): ProcessId {
  const boot = bootId();
  return { pid, start: startOf(pid), ...(boot === '' ? {} : { boot }) };
}

/** Whether exactly this process is still running. */
export function isSameProcess({ pid, start, boot }: ProcessId): boolean {
  if (boot !== undefined && bootId() !== '' && boot !== bootId()) return false;
  return isAlive(pid) && startOf(pid) === start;
}

// Field positions after the process name, see proc(5).
const STATE = 0;
const START = 19;

/** Fields of a process's `stat` file after its name; `undefined` if there is no such process or no `/proc`. */
export function statOf(pid: number, processes = PROCESSES): readonly string[] | undefined {
  try {
    const text = readFileSync(join(processes, `${pid}`, 'stat'), 'utf8');
    // The process name may contain any character, even parentheses.
    return text.slice(text.lastIndexOf(')') + 2).split(' ');
  } catch {
    return undefined;
  }
}
