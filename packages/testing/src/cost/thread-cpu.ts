import { existsSync, readFileSync } from 'node:fs';

/** Its first field is the time for which the calling thread has run, in nanoseconds. */
const SCHEDULER_STATISTICS = '/proc/thread-self/schedstat';
const hasThreadClock = existsSync(SCHEDULER_STATISTICS) && readThreadMs() > 0;

/**
 * The CPU time of this thread in milliseconds, without the helper threads of the garbage collector and the compiler.
 * Where the system does not report it, that of the whole process.
 */
export function threadCpuMs(): number {
  // Linux updates the statistics of a running thread only at each timer tick, and during this call.
  const { user, system } = process.cpuUsage();
  return hasThreadClock ? readThreadMs() : (user + system) / 1_000;
}

function readThreadMs(): number {
  return Number.parseInt(readFileSync(SCHEDULER_STATISTICS, 'latin1'), 10) / 1e6;
}
