/**
 * Arguments and additional variables with which turbo runs the suites of a tier. Never pass `--only`: it removes the
 * dependencies of a suite from its hash.
 */
export const suiteCommand = (tier, args) => ({
  args: ['run', 'test', ...args, '--continue', '--output-logs=new-only'],
  // Both are part of the hash. They also keep `npm test` from replaying a bare `turbo run test`, which may have tested an old build.
  env: { STEPPE_TEST_TIER: tier, STEPPE_TEST_RUNTIME: `${process.version} ${process.platform} ${process.arch}` },
});
