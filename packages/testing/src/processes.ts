import { statOf } from '@steppe/runtime/internal';
import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';

/** A killed process can be stuck in the kernel, which must not hang the tests. */
const EXIT_TIMEOUT_MS = 10_000;
const POLL_MS = 2;

export interface RunningProcess {
  readonly pid: number;
  readonly parent: number;
  readonly args: readonly string[];
  /** Each entry has the form `name=value`. */
  readonly environment: readonly string[];
  readonly cwd: string;
}

/** The other processes that this user may inspect. The list is empty without `/proc`. */
export function listProcesses(): readonly RunningProcess[] {
  const pids = existsSync('/proc') ? readdirSync('/proc').map(Number) : [];
  return pids
    .filter((pid) => pid > 0 && pid !== process.pid)
    .flatMap((pid) => {
      const read = (file: string): string[] =>
        readFileSync(`/proc/${pid}/${file}`, 'utf8').replace(/\0$/, '').split('\0');
      try {
        const cwd = readlinkSync(`/proc/${pid}/cwd`);
        return [{ pid, parent: Number(statOf(pid)?.[1]), args: read('cmdline'), environment: read('environ'), cwd }];
      } catch {
        // The process has ended or belongs to another user.
        return [];
      }
    });
}

/** Sends a signal to processes that may have ended. */
export function signalAll(pids: Iterable<number>, signal: NodeJS.Signals): void {
  for (const pid of pids) {
    try {
      process.kill(pid, signal);
    } catch {
      // The process has ended.
    }
  }
}

/**
 * Kills the processes that run in a temporary directory or name it in their arguments or environment, with their descendants.
 * This finds what outlives its parent: supervisors, tasks, etcd members and the helpers of container engines.
 */
export function killProcessesIn(directory: string): void {
  const isInside = (text: string): boolean => `${text}/`.includes(`${directory}/`);
  killProcessTrees(({ cwd, args, environment }) => [cwd, ...args, ...environment].some(isInside));
}

/** Kills the matching processes and their descendants. Blocks until they have ended, so that exit handlers can use it. */
export function killProcessTrees(isRoot: (process: RunningProcess) => boolean): void {
  // All are paused first, so that none can start a process that would be missed.
  const paused = new Set<number>();
  for (;;) {
    const found = listProcesses()
      .filter((each) => !paused.has(each.pid) && (paused.has(each.parent) || isRoot(each)))
      .map(({ pid }) => pid);
    if (found.length === 0) break;
    signalAll(found, 'SIGSTOP');
    for (const pid of found) paused.add(pid);
  }
  signalAll(paused, 'SIGKILL');
  const deadline = performance.now() + EXIT_TIMEOUT_MS;
  const neverChanged = new Int32Array(new SharedArrayBuffer(4));
  while (![...paused].every(hasEnded) && performance.now() < deadline) Atomics.wait(neverChanged, 0, 0, POLL_MS);
}

/** A zombie keeps its ports and locks until its last thread has ended. */
function hasEnded(pid: number): boolean {
  const { 0: state = 'Z', 17: threads = '1' } = statOf(pid) ?? [];
  return state === 'Z' && threads === '1';
}
