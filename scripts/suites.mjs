/**
 * Arguments and additional variables with which `npm test` runs suites in turbo. Never pass `--only`: it removes the
 * dependencies of a suite from its hash.
 */
export const suiteCommand = (args) => ({
  args: ['run', ...args, '--continue', '--output-logs=new-only'],
  // Part of the hash. It also keeps `npm test` from replaying a bare `turbo run test`, which may have tested an old build.
  env: { STEPPE_TEST_RUNTIME: `${process.version} ${process.platform} ${process.arch}` },
});
