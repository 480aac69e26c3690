import { opendirSync } from 'node:fs';
import { availableParallelism, getPriority, setPriority } from 'node:os';
import { setFlagsFromString } from 'node:v8';

/** The default of `--v8-pool-size`. */
const HELPERS = 4;
/** Node.js 20 starts V8's helpers after the main thread and one for timers. */
const FIRST_HELPER = 2;
/** With this niceness, Linux gives four threads together the share of one. */
const NICENESS = 6;

/**
 * Keeps the marking of a large heap from stalling the event loop. Only Node.js 20 is changed, because this relies on the
 * details of its V8 and of its threads.
 */
export function smoothMarking(hasFlag: (pattern: RegExp) => boolean): void {
  if (!process.version.startsWith('v20.')) return;
  // V8's incremental marking task sets a deadline, after which the main thread does whatever the helper threads have
  // left.
  if (!hasFlag(/incremental-marking/)) setFlagsFromString('--no-incremental-marking-task');
  if (process.platform === 'linux' && availableParallelism() < HELPERS && !hasFlag(/--v8-pool-size/)) lowerHelpers();
}

/** All helpers mark at once, which leaves the main thread a third of a core if there are two. */
function lowerHelpers(): void {
  try {
    for (const id of listThreads().slice(FIRST_HELPER, FIRST_HELPER + HELPERS))
      setPriority(id, getPriority() + NICENESS);
  } catch {
    // A sandbox may forbid either call, and the agent works without them.
  }
}

/** In the order of their starts. `readdirSync` would sort them by their IDs, which wrap around. */
function listThreads(): readonly number[] {
  const directory = opendirSync('/proc/self/task');
  const ids: number[] = [];
  try {
    for (let entry = directory.readSync(); entry !== null; entry = directory.readSync()) ids.push(Number(entry.name));
  } finally {
    directory.closeSync();
  }
  return ids;
}
