import { PROCESSES, statOf } from '@steppe/runtime/internal';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { CGROUP_ROOT, readCgroupFile, wordsOf } from '../../cgroups/cgroup-files.js';
import { TICK_MS } from '../process-usage.js';

/** How much CPU time a task has used, and whether it wants more. */
export interface CpuDemand {
  /** The CPU time used so far. Only the difference between two samples has a meaning. */
  readonly usedMs: number;
  /** Whether the task runs, waits for a CPU or is frozen. Otherwise it is blocked on something else. */
  readonly wantsCpu: boolean;
}

/** The search is limited, because a task can start enough processes and threads to stall its observer. */
const MAX_PROCESSES = 32;
const MAX_THREADS = 64;

type Stat = readonly string[] | undefined;

// The indexes count from the field after the process name in proc(5): 0 is `state`, 11 and 12 are `utime` and `stime`,
// and 13 and 14 are `cutime` and `cstime`.
const isRunnable = (stat: Stat): boolean => stat?.[0] === 'R';
const ticksToMs = (ticks: readonly string[] = []): number => ticks.reduce((ms, each) => ms + Number(each) * TICK_MS, 0);
const ownMs = (stat: Stat): number => ticksToMs(stat?.slice(11, 13));
const endedChildrenMs = (stat: Stat): number => ticksToMs(stat?.slice(13, 15));

/** Other systems have no `/proc`, and some emulations of Linux report no CPU time in it. */
const reportsCpuTime = (): boolean => ownMs(statOf(process.pid)) > 0;

const threadsDirectory = (pid: number): string => join(PROCESSES, `${pid}`, 'task');

/**
 * Samples a process with its descendants and all their threads, because an event loop may wait for any of them.
 * @returns `undefined` if the system does not report CPU time
 */
export function demandOfProcesses(root: number): CpuDemand | undefined {
  if (!reportsCpuTime()) return undefined;
  const pids = [root];
  // The loop also visits what it appends.
  for (const pid of pids) {
    const children = wordsOf(join(threadsDirectory(pid), `${pid}`, 'children'));
    pids.push(...children.slice(0, MAX_PROCESSES - pids.length).map(Number));
  }
  return {
    usedMs: pids.map((pid) => statOf(pid)).reduce((ms, stat) => ms + ownMs(stat) + endedChildrenMs(stat), 0),
    wantsCpu: pids.some((pid) => hasRunnableThread(pid)) || pids.some(isFrozen),
  };
}

/**
 * Samples a thread of this process.
 * @param id - the thread's ID in the kernel. While it is unknown, all threads but the main one are sampled together
 * @returns `undefined` if the system does not report CPU time
 */
export function demandOfThread(id: number | undefined): CpuDemand | undefined {
  if (!reportsCpuTime()) return undefined;
  const { pid } = process;
  const stat = statOf(id ?? pid, threadsDirectory(pid));
  if (id !== undefined) return { usedMs: ownMs(stat), wantsCpu: isRunnable(stat) };
  return { usedMs: ownMs(statOf(pid)) - ownMs(stat), wantsCpu: hasRunnableThread(pid, { but: pid }) };
}

function hasRunnableThread(pid: number, { but }: { readonly but?: number } = {}): boolean {
  const directory = threadsDirectory(pid);
  try {
    const ids = readdirSync(directory).slice(0, MAX_THREADS).map(Number);
    return ids.some((id) => id !== but && isRunnable(statOf(id, directory)));
  } catch {
    // The process has ended.
    return false;
  }
}

/** Asks the cgroup, because `/proc` shows a frozen process as sleeping. */
function isFrozen(pid: number): boolean {
  const cgroups = readCgroupFile(join(PROCESSES, `${pid}`, 'cgroup'));
  const v1 = /^\d+:freezer:(.+)$/m.exec(cgroups)?.[1];
  const v2 = /^0::(.+)$/m.exec(cgroups)?.[1];
  const read = (...path: readonly string[]): string => readCgroupFile(join(CGROUP_ROOT, ...path));
  return (
    (v1 !== undefined && /^(?:FROZEN|FREEZING)/.test(read('freezer', v1, 'freezer.state'))) ||
    (v2 !== undefined && ['', 'unified'].some((mount) => read(mount, v2, 'cgroup.events').includes('frozen 1')))
  );
}
