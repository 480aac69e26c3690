import { getHeapStatistics } from 'node:v8';
import { resourceLimits } from 'node:worker_threads';

const MIB = 2 ** 20;
const FLAG = /--max[-_]old[-_]space[-_]size=(\d+)/g;

/** The value of `--max-old-space-size` with which a process was started, in MiB; `undefined` without the flag. */
export function heapFlagMib({ env, execArgv }: Pick<NodeJS.Process, 'env' | 'execArgv'>): number | undefined {
  // The last flag wins, and the command line comes after the variable.
  const flags = [...[env['NODE_OPTIONS'] ?? '', ...execArgv].join(' ').matchAll(FLAG)];
  return Number(flags.at(-1)?.[1]) || undefined;
}

/** How much long-lived data this thread can hold. V8's own figure includes the young generation. */
export function heapLimitBytes(): number {
  const mib = resourceLimits.maxOldGenerationSizeMb ?? heapFlagMib(process) ?? Number.POSITIVE_INFINITY;
  return Math.min(mib * MIB, getHeapStatistics().heap_size_limit);
}
