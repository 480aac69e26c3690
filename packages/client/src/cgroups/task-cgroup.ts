import { sleep, type Clock } from '@steppe/runtime';
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isWritten, subtreeOf, readCgroupFile } from './cgroup-files.js';
import type { CgroupPlan } from './cgroup-plan.js';
import { protectionOf, sumUpProtection } from './memory-protection.js';

const RETRY_MS = 10;
/** Processes in uninterruptible sleep cannot be killed, and must not block the end of their task. */
const MAX_RETRIES = 200;

/** Creates the cgroups of a task and sets its limits. @throws file system errors */
export function createCgroup({ version, folders, files, joined = [] }: CgroupPlan): void {
  for (const directory of joined) {
    mkdirSync(directory, { recursive: true });
    for (const file of ['cpuset.mems', 'cpuset.cpus']) inherit(directory, file);
  }
  for (const directory of folders) {
    mkdirSync(directory, { recursive: true });
    if (version === 1 && existsSync(join(directory, 'cpuset.mems'))) inherit(directory, 'cpuset.mems');
  }
  for (const { path, text, isOptional = false } of files) {
    try {
      writeFileSync(path, text);
    } catch (error) {
      if (!isOptional) throw error;
    }
  }
  for (const slice of protectingSlices({ version, folders })) sumUpProtection(slice);
}

/** The parent of a task's cgroup, if the task has memory protection. */
const protectingSlices = ({ version, folders }: Pick<CgroupPlan, 'version' | 'folders'>): readonly string[] =>
  version === 2 ? folders.filter((directory) => protectionOf(directory) > 0).map((each) => dirname(each)) : [];

/** Copies a value of the parent group, unless the group already has one. */
export function inherit(directory: string, file: string): void {
  const own = join(directory, file);
  if (existsSync(own) && readFileSync(own, 'utf8').trim() !== '') return;
  writeFileSync(own, readFileSync(join(directory, '..', file), 'utf8').trim());
}

/** Files to which a process writes 0 to join the cgroups of its task. */
export const joinFiles = ({ folders, joined = [] }: CgroupPlan): readonly string[] =>
  [...folders, ...joined].map((directory) => join(directory, 'cgroup.procs'));

/**
 * Kills the remaining processes in a task's cgroups, and removes the cgroups with those that the task has made in them.
 * @returns whether the task was OOM-killed
 */
export async function endCgroup(plan: CgroupPlan, clock: Clock): Promise<boolean> {
  let cgroups = plan.folders.flatMap(subtreeOf);
  const oomKilled = cgroups.some((directory) => oomKills(directory) > 0);
  const slices = protectingSlices(plan);
  for (let tries = 0; tries < MAX_RETRIES; tries += 1) {
    killAll(plan, cgroups);
    // The kernel removes a group only after its last process has ended.
    if (cgroups.map(isRemoved).every((removed) => removed)) break;
    await sleep(clock, RETRY_MS);
    cgroups = plan.folders.flatMap(subtreeOf);
  }
  for (const slice of slices) sumUpProtection(slice);
  return oomKilled;
}

function oomKills(directory: string): number {
  const counters =
    readCgroupFile(join(directory, 'memory.events')) + readCgroupFile(join(directory, 'memory.oom_control'));
  return Number(/^oom_kill (\d+)$/m.exec(counters)?.[1] ?? 0);
}

function killAll({ version, folders: [first = ''] }: CgroupPlan, cgroups: readonly string[]): void {
  if (version === 2 && isWritten(join(first, 'cgroup.kill'), '1')) return;
  // Frozen processes cannot fork while they are being killed.
  const state = version === 1 ? ['freezer.state', 'FROZEN', 'THAWED'] : ['cgroup.freeze', '1', '0'];
  const [file = '', frozen = '', thawed = ''] = state;
  const pids = cgroups.flatMap(processesIn);
  if (pids.length === 0) return;
  isWritten(join(first, file), frozen);
  for (const pid of new Set([...pids, ...cgroups.flatMap(processesIn)])) {
    try {
      process.kill(pid, 'SIGKILL');
    } catch {
      // The process has exited in the meantime.
    }
  }
  // The task may have frozen its own cgroups, and in version 1 a frozen process does not die.
  for (const directory of cgroups) isWritten(join(directory, file), thawed);
}

/** Pids in a cgroup. 0 stands for processes in another PID namespace. */
export const processesIn = (directory: string): readonly number[] =>
  readCgroupFile(join(directory, 'cgroup.procs'))
    .split('\n')
    .map(Number)
    .filter((pid) => pid > 1);

function isRemoved(directory: string): boolean {
  try {
    rmdirSync(directory);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT';
  }
  return true;
}
