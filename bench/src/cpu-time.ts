import { readdirSync, readFileSync } from 'node:fs';

/** Microseconds per clock tick of `/proc`. */
const TICK_US = 10_000;

/** User and system time of all threads of a process so far, microseconds. Other load hardly affects it. */
export const cpuUs = (pid: number): number => sumOfTimes(pid, 11);

/** The same for the children of this process that have ended. */
export const endedChildrenCpuUs = (): number => sumOfTimes(process.pid, 13);

/** CPU time of the main thread of a process so far, microseconds. Unlike {@link cpuUs}, it is not rounded to ticks. */
export const mainThreadCpuUs = (pid: number): number =>
  Number.parseInt(readFileSync(`/proc/${pid}/schedstat`, 'latin1'), 10) / 1_000;

/** Like {@link cpuUs} without rounding, but only for the threads that still run. */
export const exactCpuUs = (pid: number): number =>
  readdirSync(`/proc/${pid}/task`).reduce((sum, id) => sum + threadCpuUs(Number(id)), 0);

function threadCpuUs(id: number): number {
  try {
    return mainThreadCpuUs(id);
  } catch {
    // The thread has just ended.
    return 0;
  }
}

function sumOfTimes(pid: number, userField: number): number {
  // The name of the program, in parentheses, may contain blanks.
  const fields = readFileSync(`/proc/${pid}/stat`, 'latin1')
    .replace(/^.*\) /s, '')
    .split(' ');
  return (Number(fields[userField]) + Number(fields[userField + 1])) * TICK_US;
}
