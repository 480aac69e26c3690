/** Jest gives each test file a copy of `process` that never exits, so the test environment provides this list and runs it. */
const CLEANUPS = Symbol.for('steppe.cleanups');

/** Runs a function after the last hook of the test file, or outside Jest when the process exits. The latest runs first. */
export function deferCleanup(cleanup: () => void): void {
  const scope = globalThis as { [CLEANUPS]?: (() => void)[] };
  if (scope[CLEANUPS] === undefined) {
    const cleanups: (() => void)[] = [];
    scope[CLEANUPS] = cleanups;
    process.once('exit', () => {
      for (const run of cleanups) run();
    });
  }
  scope[CLEANUPS].unshift(cleanup);
}
