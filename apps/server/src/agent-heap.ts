// Only the `steppe` program loads this module: a program that embeds an agent decides about its own heap.
import { heapLimitBytes } from '@steppe/runtime/internal';
import { totalmem } from 'node:os';
import { PerformanceObserver } from 'node:perf_hooks';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { largerHeapMib } from './heap-plan.js';
import { smoothMarking } from './smooth-marking.js';

export { holdYoungGeneration } from '@steppe/runtime/internal';

/** Marks a process that has raised its own limit. */
const RAISED = 'STEPPE_HEAP_RAISED';
/** A changed flag invalidates V8's code caches, so agents with smaller heaps keep the defaults. */
const LARGE_HEAP_BYTES = 128 * 2 ** 20;

/** Node.js has it from 22.15 on, except on Windows. */
type Execve = (file: string, args: readonly string[], env: NodeJS.ProcessEnv) => never;

/** Fits V8's heap to the machine. May replace the program of this process, so call it before anything is opened. */
export function configureHeap(): void {
  if (process.env[RAISED] === undefined) raiseLimit();
  else {
    // Tasks must not inherit the mark.
    Reflect.deleteProperty(process.env, RAISED);
    // The main thread keeps its limit, but the flag would override the `resourceLimits` of every worker thread.
    setFlagsFromString('--max-old-space-size=0');
  }
  tuneWhenLarge();
}

const hasFlag = (pattern: RegExp): boolean =>
  pattern.test([process.env['NODE_OPTIONS'], ...process.execArgv].join(' ').replaceAll('_', '-'));

/** V8 fixes the limit of the main thread before any script runs. `execve` keeps the process and its id. */
function raiseLimit(): void {
  const { execve } = process as { readonly execve?: Execve };
  // The channel to a parent process would be lost.
  if (execve === undefined || process.platform === 'win32' || process.send !== undefined) return;
  const mib = largerHeapMib({
    args: process.argv.slice(2),
    hasOwnLimit: hasFlag(/--max-(old-space|heap)-size/),
    memoryBytes: Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY),
    limitBytes: heapLimitBytes(),
  });
  // The permission model would refuse the call, and a debugger would lose its connection.
  if (mib === undefined || hasFlag(/--(experimental-)?permission|--inspect/)) return;
  const args = [process.execPath, ...process.execArgv, `--max-old-space-size=${mib}`, ...process.argv.slice(1)];
  execve(process.execPath, args, { ...process.env, [RAISED]: '1' });
}

function tuneWhenLarge(): void {
  // A heap does not grow without collections.
  const collections = new PerformanceObserver(() => {
    if (getHeapStatistics().used_heap_size < LARGE_HEAP_BYTES) return;
    // By default, a busy heap grows to four times its live size before V8 collects it.
    if (!hasFlag(/--heap-growing-percent/)) setFlagsFromString('--heap-growing-percent=30');
    smoothMarking(hasFlag);
    collections.disconnect();
  });
  collections.observe({ entryTypes: ['gc'] });
}
