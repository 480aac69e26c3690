import { createContext, Script } from 'node:vm';
import { threadCpuMs } from './thread-cpu.js';

/** How much dearer a unit of a larger input may be. Caches and garbage collection account for a factor of up to four. */
const TOLERANCE = 10;
/** Added to each bound, for a full garbage collection or a compilation that happens to fall into the work. */
const ALLOWANCE_MS = 50;
/** Small inputs are repeated for this long, which warms up the code and spans the ticks of a coarse clock. */
const SAMPLE_MS = 5;
/** Noise only ever adds time, so one attempt within the bound is proof enough. */
const ATTEMPTS = 3;
/** Work is interrupted this long after its bound, so rarely when it only had to wait for a core. */
const GRACE_MS = 500;
const DEFAULT_LIMIT_MS = 1_000;

const CALL = new Script('work()');
const context = createContext();

interface Measured<T> {
  readonly result: T;
  readonly cpuMs: number;
}

/**
 * Runs synchronous `work` with growing sizes, and compares the CPU time for each unit of size. Work that takes far too
 * long is interrupted, which Jest's timeout cannot do.
 * @param size - the largest size. The smallest is a 512th of it, and all are whole numbers. Quadratic code should need
 * at least a second for it.
 * @param work - builds its input and processes it; is called many times
 * @returns the result for `size`
 * @throws if the time grows much faster than the size, and what `work` throws
 */
export function inLinearTime<T>(size: number, work: (size: number) => T): T {
  let unitMs: number | undefined;
  const run = (units: number): Measured<T> => {
    const limitMs = unitMs === undefined ? DEFAULT_LIMIT_MS : ALLOWANCE_MS + TOLERANCE * unitMs * units;
    return runWithin(limitMs, () => work(units), `The time is not linear: the size ${units}`);
  };
  // Going up in steps stops quadratic code before an input that would take minutes. The small sizes are then measured
  // again, because code that was not yet optimized would make the bound too generous.
  for (const units of [512, 64, 8, 64, 512].map((divisor) => Math.ceil(size / divisor))) {
    const { cpuMs } = run(units);
    const typicalMs = cpuMs < SAMPLE_MS ? averageMs(() => work(units)) : cpuMs;
    unitMs = Math.min(unitMs ?? Number.POSITIVE_INFINITY, typicalMs / units);
  }
  return run(size).result;
}

/**
 * Runs synchronous `work`, up to three times, and interrupts it at a limit of CPU time. For work that would take
 * practically for ever if it were wrong, such as backtracking.
 * @param limitMs - should be at least ten times what the work needs
 * @throws if the work exceeds the limit, and what `work` throws
 */
export function inBoundedTime<T>(work: () => T, limitMs: number = DEFAULT_LIMIT_MS): T {
  return runWithin(limitMs, work, 'The time is not bounded: the work').result;
}

function runWithin<T>(limitMs: number, work: () => T, subject: string): Measured<T> {
  const excessive: number[] = [];
  let timeoutMs = limitMs + GRACE_MS;
  while (excessive.length < ATTEMPTS) {
    const outcome = attempt(work, timeoutMs);
    if (outcome.cpuMs > limitMs) excessive.push(Math.round(outcome.cpuMs));
    else if ('result' in outcome) return outcome;
    // The timeout is in real time, of which a busy machine gives this thread only a part.
    else timeoutMs *= Math.min(4, (1.5 * limitMs) / outcome.cpuMs);
  }
  throw new Error(
    `${subject} may take ${Math.round(limitMs)} ms of CPU, but took at least ${excessive.join(', ')} ms.`,
  );
}

/** An interrupted attempt has no result. */
function attempt<T>(work: () => T, timeoutMs: number): Measured<T> | { readonly cpuMs: number } {
  context['work'] = work;
  const startMs = threadCpuMs();
  try {
    const result = CALL.runInContext(context, { timeout: Math.ceil(timeoutMs), displayErrors: false }) as T;
    return { result, cpuMs: threadCpuMs() - startMs };
  } catch (error) {
    if ((error as NodeJS.ErrnoException | undefined)?.code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    return { cpuMs: threadCpuMs() - startMs };
  }
}

function averageMs(work: () => unknown): number {
  const startMs = threadCpuMs();
  for (let runs = 1; ; runs += 1) {
    work();
    const cpuMs = threadCpuMs() - startMs;
    if (cpuMs >= SAMPLE_MS) return cpuMs / runs;
  }
}
