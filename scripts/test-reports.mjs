// Turns Jest's results into one report for each tier, and stores the reports so that one summary can cover several commands.
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join, sep } from 'node:path';

/** Deletes earlier results, so that a suite that does not run is not counted. */
export function clearResults(root, suites) {
  for (const { resultsFile } of suites) rmSync(join(root, resultsFile), { force: true });
}

/**
 * Returns `{ name, passed, failed, skipReasons, seconds, cpuSeconds, message, firstFailure }` for each file of the suites. A file
 * that Jest did not run has failed, and `isMissing`.
 */
export function readResults(root, suites) {
  return suites.flatMap(({ resultsFile, files }) => {
    const results = readJson(join(root, resultsFile))?.testResults ?? [];
    return files.map((file) => {
      // Turbo shares its cache between worktrees, so the path may have another root.
      const result = results.find(({ name }) => name.replaceAll(sep, '/').endsWith(`/${file}`));
      return result ? fileEntry(file, result) : { ...checkEntry(file, false, 'did not run'), isMissing: true };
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

function fileEntry(name, { status, message, firstFailure, seconds, cpuSeconds, assertionResults }) {
  const withStatus = (...wanted) => assertionResults.filter((test) => wanted.includes(test.status));
  return {
    name,
    passed: withStatus('passed').length,
    // A file can fail without a failed test, such as when it does not load.
    failed: withStatus('failed').length || (status === 'failed' ? 1 : 0),
    skipReasons: withStatus('pending', 'todo').map((test) => skipReason(test) ?? `no reason given in ${name}`),
    seconds,
    cpuSeconds,
    message,
    firstFailure,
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

/**
 * Returns a failed entry for each program in `STEPPE_REQUIRED_PEERS` that is not on the path, or that a skipped test did not find.
 * Tests skip themselves without a peer, so CI would otherwise pass after a failed installation.
 * @param entries - of the reports so far
 */
export function missingPeers(entries, { STEPPE_REQUIRED_PEERS = '', PATH = '' }) {
  // A labelled run repeats tests, possibly in a root that lacks the peers of this machine.
  const reasons = new Set(entries.flatMap(({ label, skipReasons }) => (label === undefined ? skipReasons : [])));
  const isOnPath = (peer) => PATH.split(delimiter).some((directory) => existsSync(join(directory, peer)));
  return STEPPE_REQUIRED_PEERS.split(/\s+/)
    .filter((peer) => peer !== '' && (!isOnPath(peer) || reasons.has(`${peer} is not installed`)))
    .map((peer) => checkEntry(`peer ${peer}`, false, 'is in STEPPE_REQUIRED_PEERS, but is not installed'));
}

const DEAREST_FILES = 20;

/**
 * Formats the entries of reports: the dearest files, the reasons for skipped tests, flaky and failed files, and the totals.
 * Failures come late, where a truncated log still has them.
 * @returns `{ text, ok }`
 */
export function summarize(entries) {
  const sum = (count) => entries.reduce((total, entry) => total + count(entry), 0);
  const failed = sum((entry) => entry.failed);
  const skipped = sum((entry) => entry.skipReasons.length);
  const failures = entries.filter((entry) => entry.failed > 0);
  const flaky = entries.filter((entry) => entry.failed === 0 && entry.firstFailure !== undefined);
  const cpuSeconds = Math.round(sum((entry) => entry.cpuSeconds ?? 0));
  const sections = [
    table(`Dearest files by CPU time, of ${cpuSeconds} s in all:`, dearest(entries)),
    table('Skipped:', skipCounts(entries)),
    ...flaky.map(({ name, firstFailure }) => `flaky: ${name}\n${firstFailure}`.trim()),
    ...failures.map(({ name, message }) => `failed: ${name}\n${message}`.trim()),
    // One long message could push the others out of such a log.
    table(
      'Flaky, which is a fault in the test or a race in Steppe:',
      flaky.map((entry) => ['', entry.name]),
    ),
    table('Failed:', failures.length > 1 ? failures.map((entry) => [String(entry.failed), entry.name]) : []),
    `${sum((entry) => entry.passed)} passed, ${failed} failed, ${skipped} skipped`,
  ];
  return { text: `\n${sections.filter(Boolean).join('\n\n')}\n`, ok: failed === 0 };
}

function dearest(entries) {
  return entries
    .filter(({ cpuSeconds }) => cpuSeconds !== undefined)
    .toSorted((a, b) => b.cpuSeconds - a.cpuSeconds)
    .slice(0, DEAREST_FILES)
    .map(({ name, cpuSeconds, seconds }) => [`${cpuSeconds.toFixed(1)} s`, `${name} (took ${seconds.toFixed(0)} s)`]);
}

function skipCounts(entries) {
  const counts = new Map();
  for (const reason of entries.flatMap((entry) => entry.skipReasons)) counts.set(reason, (counts.get(reason) ?? 0) + 1);
  return [...counts].toSorted((a, b) => b[1] - a[1]).map(([reason, count]) => [String(count), reason]);
}

function table(heading, rows) {
  if (rows.length === 0) return '';
  return [heading, ...rows.map(([figure, label]) => `${figure.padStart(9)}  ${label}`)].join('\n');
}
