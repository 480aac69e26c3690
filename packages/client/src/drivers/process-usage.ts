import { PROCESSES, statOf } from '@steppe/runtime/internal';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers';
import type { TaskUsage } from './task-driver.js';

/** Milliseconds per clock tick in `/proc`, the same on every Linux. */
export const TICK_MS = 10;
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
  for (const member of groupsIn(processes).get(pid) ?? []) {
    if (member.pid === but) continue;
    pids.push(member.pid);
    userMs += member.userMs;
    systemMs += member.systemMs;
    memoryBytes += readResidentBytes(member.pid, processes, /^VmRSS:\s*(\d+) kB$/m);
  }
  return { memoryBytes, userMs, systemMs, pids };
}

/** The resident memory of processes without mapped files, which the kernel can reclaim. */
export const readAnonymousBytes = (pids: readonly number[]): number =>
  pids.reduce((sum, pid) => sum + readResidentBytes(pid, PROCESSES, /^RssAnon:\s*(\d+) kB$/m), 0);

/** It goes by their programs, because processes can change their names. */
export const countNodeProcesses = (pids: readonly number[]): number =>
  pids.filter((pid) => {
    try {
      return /\/node(?:js)?(?: \(deleted\))?$/.test(readlinkSync(join(PROCESSES, `${pid}`, 'exe')));
    } catch {
      return false;
    }
  }).length;

interface Member extends Pick<TaskUsage, 'userMs' | 'systemMs'> {
  readonly pid: number;
}

const scans = new Map<string, ReadonlyMap<number, readonly Member[]>>();

/** All processes by group. Tasks that are measured in the same turn of the event loop share one scan. */
function groupsIn(processes: string): ReadonlyMap<number, readonly Member[]> {
  const known = scans.get(processes);
  if (known !== undefined) return known;
  const groups = new Map<number, Member[]>();
  for (const pid of listPids(processes)) {
    const fields = statOf(pid, processes);
    if (fields === undefined) continue;
    const group = Number(fields[GROUP]);
    const members = groups.get(group) ?? [];
    members.push({ pid, userMs: Number(fields[USER]) * TICK_MS, systemMs: Number(fields[SYSTEM]) * TICK_MS });
    groups.set(group, members);
  }
  scans.set(processes, groups);
  setImmediate(() => scans.delete(processes));
  return groups;
}

// Field positions after the process name, see proc(5).
const GROUP = 2;
const USER = 11;
const SYSTEM = 12;

/** Reads `status` instead of `stat`, which counts in pages of a size that depends on the machine. */
function readResidentBytes(pid: number, processes: string, field: RegExp): number {
  try {
    const status = readFileSync(join(processes, `${pid}`, 'status'), 'utf8');
    return Number(field.exec(status)?.[1] ?? 0) * KIB;
  } catch {
    return 0;
  }
}

function listPids(processes: string): readonly number[] {
  try {
    return readdirSync(processes)
      .filter((name) => /^\d+$/.test(name))
      .map(Number);
  } catch {
    return [];
  }
}
