import { statOf } from '@steppe/runtime/internal';
import { readdirSync, readFileSync } from 'node:fs';

/** Milliseconds in a clock tick, which is the same on all platforms. */
const TICK_MS = 10;

interface ProcessEntry {
  readonly pid: number;
  /** Name of its program. */
  readonly name: string;
  readonly parent: number;
  /** CPU time of the process and of its children that have ended. */
  readonly cpuMs: number;
}

/** A process and all its descendants that are running. */
export function processTree(root: number): readonly ProcessEntry[] {
  const all = runningProcesses();
  const below = (process: ProcessEntry): readonly ProcessEntry[] => [
    process,
    ...all.filter(({ parent }) => parent === process.pid).flatMap(below),
  ];
  return all.filter(({ pid }) => pid === root).flatMap(below);
}

/** CPU time of a process and its descendants so far, in milliseconds. */
export const cpuMsOf = (root: number): number => processTree(root).reduce((sum, each) => sum + each.cpuMs, 0);

/** Memory of a process in bytes, with its part of what it shares with others. 0 if it has ended. */
export function memoryOf(pid: number): number {
  const [, kib = '0'] = /^Pss: +(\d+) kB$/m.exec(readText(`/proc/${pid}/smaps_rollup`)) ?? [];
  return Number(kib) * 1_024;
}

/** Resident memory of a process in bytes, which is cheap to read even for a large one. 0 if it has ended. */
export const residentBytes = (pid: number): number =>
  1_024 * Number.parseInt(readText(`/proc/${pid}/status`).split('\nVmRSS:')[1] ?? '0', 10);

/**
 * The proportional set size that processes would have together on a machine of their own, in bytes: a mapped file counts
 * once and in full, whichever other processes use it.
 */
export function memoryAlone(pids: readonly number[]): number {
  const files = new Map<string, number>();
  let ownKib = 0;
  for (const mapping of pids.flatMap((pid) => readText(`/proc/${pid}/smaps`).split(/^VmFlags:.*\n/m))) {
    const kib = (name: string): number => Number.parseInt(mapping.split(`\n${name}:`)[1] ?? '0', 10);
    // The permissions, offset, device and inode.
    const place = mapping.split(' ', 5).slice(1).join();
    ownKib += kib('Anonymous');
    files.set(place, Math.max(files.get(place) ?? 0, kib('Rss') - kib('Anonymous')));
  }
  return 1_024 * [...files.values()].reduce((sum, each) => sum + each, ownKib);
}

/** How often a thread has gone to sleep. The main thread has the id of its process. */
export const sleepsOfThread = (id: number): number =>
  Number(/^voluntary_ctxt_switches:\t(\d+)$/m.exec(readText(`/proc/${id}/status`))?.[1] ?? 0);

/** Empty if the process has ended. */
export function threadsOf(pid: number): readonly number[] {
  try {
    return readdirSync(`/proc/${pid}/task`).map(Number);
  } catch {
    return [];
  }
}

const runningProcesses = (): readonly ProcessEntry[] =>
  readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => {
      const fields = statOf(Number(pid))?.map(Number);
      if (fields === undefined) return [];
      const name = readText(`/proc/${pid}/comm`).trimEnd();
      const ticks = fields.slice(11, 15).reduce((sum, each) => sum + each, 0);
      return [{ pid: Number(pid), name, parent: fields[1] ?? 0, cpuMs: ticks * TICK_MS }];
    });

/** Empty if the process has ended. */
function readText(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}

/** User and system time of a process, in hundredths of a second. */
export function cpuTicks(pid: number): number {
  // After the process name, the times are the twelfth and thirteenth fields.
  const fields = statOf(pid) ?? [];
  return Number(fields[11]) + Number(fields[12]);
}
