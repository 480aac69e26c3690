import { PROCESSES, statOf } from '@steppe/runtime';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TaskUsage } from './task-driver.js';

/** Milliseconds per clock tick in `/proc`, the same on every Linux. */
const TICK_MS = 10;
const KIB = 1_024;

/**
 * Resource usage of a process group according to `/proc`; zero on systems without it.
 * @param options - `but`: pid to exclude
 */
export function usageOfGroup(
  pid: number,
  { but, processes = PROCESSES }: { readonly but?: number; readonly processes?: string } = {},
): TaskUsage {
  const pids: number[] = [];
  let memoryBytes = 0;
  let userMs = 0;
  let systemMs = 0;
  for (const member of allIn(processes)) {
    const fields = statOf(member, processes);
    if (fields === undefined || Number(fields[GROUP]) !== pid || member === but) continue;
    pids.push(member);
    userMs += Number(fields[USER]) * TICK_MS;
    systemMs += Number(fields[SYSTEM]) * TICK_MS;
    memoryBytes += residentBytes(member, processes);
  }
  return { memoryBytes, userMs, systemMs, pids };
}

// Field positions after the process name, see proc(5).
const GROUP = 2;
const USER = 11;
const SYSTEM = 12;

/** Reads `status` instead of `stat`, which counts in pages of a size that depends on the machine. */
function residentBytes(pid: number, processes: string): number {
  try {
    const status = readFileSync(join(processes, `${pid}`, 'status'), 'utf8');
    return Number(/^VmRSS:\s*(\d+) kB$/m.exec(status)?.[1] ?? 0) * KIB;
  } catch {
    return 0;
  }
}

function allIn(processes: string): readonly number[] {
  try {
    return readdirSync(processes)
      .filter((name) => /^\d+$/.test(name))
      .map(Number);
  } catch {
    return [];
  }
}
