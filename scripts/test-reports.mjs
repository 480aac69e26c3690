// Turns Jest's results into one report for each tier, and stores the reports so that one summary can cover several commands.
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';

/** Written by Jest in each package. Turbo restores it with the cached log, so the summary of a cached run is complete. */
export const RESULTS_FILE = '.cache/test-results.json';

/** Deletes earlier results, so that a suite that does not run is not counted. */
export function clearResults(root, suites) {
  for (const { directory } of suites) rmSync(join(root, directory, RESULTS_FILE), { force: true });
}

/**
 * Returns `{ name, passed, failed, skipReasons, seconds, message }` for each file of the suites. A file that Jest did not run has
 * failed.
 */
export function readResults(root, suites) {
  return suites.flatMap(({ directory, files }) => {
    const results = readJson(join(root, directory, RESULTS_FILE))?.testResults ?? [];
    return files.map((file) => {
      // Turbo shares its cache between worktrees, so the path may have another root.
      const result = results.find(({ name }) => name.replaceAll(sep, '/').endsWith(`/${file}`));
      return result === undefined ? checkEntry(file, false, 'did not run') : fileEntry(file, result);
    });
  });
}

/** The entry of something that counts as one test. */
export const checkEntry = (name, ok, message = '') => ({
  name,
  passed: ok ? 1 : 0,
  failed: ok ? 0 : 1,
  skipReasons: [],
  message,
});

function fileEntry(name, { status, message, startTime, endTime, assertionResults }) {
  const withStatus = (...wanted) => assertionResults.filter((test) => wanted.includes(test.status));
  return {
    name,
    passed: withStatus('passed').length,
    // A file can fail without a failed test, such as when it does not load.
    failed: withStatus('failed').length || (status === 'failed' ? 1 : 0),
    skipReasons: withStatus('pending', 'todo').map((test) => skipReason(test) ?? `no reason given in ${name}`),
    seconds: (endTime - startTime) / 1_000,
    message,
  };
}

/** `skipUnless` of `@steppe/testing` appends the reason to the title. */
const skipReason = ({ ancestorTitles, title }) =>
  [...ancestorTitles, title].map((part) => /\(skipped: (.*)\)$/s.exec(part)?.[1]).find(Boolean);

const reportFile = (root, name) => join(root, '.cache/test-reports', `${name}.json`);

export function saveReport(root, name, entries) {
  mkdirSync(dirname(reportFile(root, name)), { recursive: true });
  writeFileSync(reportFile(root, name), JSON.stringify(entries));
}

export function loadReport(root, name) {
  return readJson(reportFile(root, name)) ?? [checkEntry(name, false, 'did not run')];
}

const readJson = (file) => (existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined);
