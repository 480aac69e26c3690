// Decides when each system test file runs, and which failed ones run once more.

/** More failures than this are no bad luck. */
export const MAX_RETRIED_FILES = 4;
/** Files that race the clock have priority for the CPU, which only helps while few have it. */
const MAX_REAL_TIME_FILES = 2;

/**
 * Runs files in their order, several at a time. If only a few fail, each of those runs once more, alone.
 * @template File, Outcome
 * @param {readonly File[]} files
 * @param {object} options
 * @param {number} options.size - how many run at a time
 * @param {boolean} options.mayRetry
 * @param {boolean} options.stopsEarly - whether files no longer start once the run is certain to fail
 * @param {(file: File) => boolean} options.isRealTime
 * @param {(file: File) => Promise<Outcome & { hasFailed: boolean }>} options.run
 * @param {(file: File, outcome: Outcome, first?: Outcome) => Promise<void>} options.report - called once for each file that ran
 */
export async function runPool(files, { size, mayRetry, stopsEarly, isRealTime, run, report }) {
  const waiting = [...files];
  const running = new Map();
  /** Failures that are not reported yet, because their files may still get a second run. */
  const undecided = [];
  let failures = 0;
  const isLost = () => failures > (mayRetry ? MAX_RETRIED_FILES : 0);

  const runFirst = async (file) => {
    const outcome = await run(file);
    if (outcome.hasFailed) {
      failures += 1;
      undecided.push({ file, outcome });
    } else await report(file, outcome);
    for (const each of isLost() ? undecided.splice(0) : []) await report(each.file, each.outcome);
    running.delete(file);
  };
  const canStart = (file) =>
    running.size < size && (!isRealTime(file) || [...running.keys()].filter(isRealTime).length < MAX_REAL_TIME_FILES);

  for (;;) {
    const index = stopsEarly && isLost() ? -1 : waiting.findIndex(canStart);
    if (index >= 0) running.set(waiting[index], runFirst(waiting.splice(index, 1)[0]));
    else if (running.size > 0) await Promise.race(running.values());
    else break;
  }
  for (const { file, outcome } of undecided) await report(file, await run(file), outcome);
}
