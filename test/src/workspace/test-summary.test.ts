import { beforeEach, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './workspace-dirs.js';

type Entries = readonly object[];

const { readResults, loadReport, saveReport, summarize, missingPeers } = (await import(
  join(root, 'scripts/test-reports.mjs')
)) as {
  readResults: (root: string, suites: readonly { resultsFile: string; files: readonly string[] }[]) => Entries;
  loadReport: (root: string, name: string) => Entries;
  saveReport: (root: string, name: string, entries: Entries) => void;
  summarize: (entries: Entries) => { text: string; ok: boolean };
  missingPeers: (entries: Entries, environment: Readonly<Record<string, string>>) => Entries;
};

let checkout: string;
beforeEach(() => {
  checkout = createTempDirectory();
  mkdirSync(join(checkout, 'p/.cache'), { recursive: true });
});

const outcome = (status: string, title = 'a test', ...ancestorTitles: readonly string[]) => ({
  status,
  title,
  ancestorTitles,
});
const file = (name: string, cpuSeconds: number, ...assertionResults: readonly object[]) => ({
  name: `/another/worktree/p/${name}`,
  status: 'passed',
  message: '',
  cpuSeconds,
  seconds: 20 - cpuSeconds,
  assertionResults,
});

/** The entries of a package with these files, for which Jest has written these results. */
function collectEntries(names: readonly string[], ...testResults: readonly object[]): Entries {
  writeFileSync(join(checkout, 'p/.cache/test-results.json'), JSON.stringify({ testResults }));
  return readResults(checkout, [
    { resultsFile: 'p/.cache/test-results.json', files: names.map((name) => `p/${name}`) },
  ]);
}

test('the summary has the dearest files by CPU time, one line for each reason to skip, and the totals', () => {
  const entries = collectEntries(
    ['a.ts', 'b.ts'],
    file('a.ts', 1, outcome('passed'), outcome('pending'), outcome('pending', 'x (skipped: needs root (uid 0))')),
    file('b.ts', 12.5, outcome('pending', 'y', 'mounts (skipped: needs root (uid 0))')),
  );
  expect(summarize(entries)).toEqual({
    ok: true,
    text: `
Dearest files by CPU time, of 14 s in all:
   12.5 s  p/b.ts (took 8 s)
    1.0 s  p/a.ts (took 19 s)

Skipped:
        2  needs root (uid 0)
        1  no reason given in p/a.ts

1 passed, 0 failed, 3 skipped
`,
  });
});

test('failed tests, files that do not load and files that did not run are failures', () => {
  const entries = collectEntries(
    ['a.ts', 'b.ts', 'c.ts'],
    { ...file('a.ts', 1, outcome('failed'), outcome('failed')), status: 'failed', message: 'expected 1' },
    { ...file('b.ts', 1), status: 'failed', message: 'syntax error' },
  );
  const { text, ok } = summarize(entries);
  expect(text).toContain('failed: p/a.ts\nexpected 1\n\nfailed: p/b.ts\nsyntax error\n\nfailed: p/c.ts\ndid not run\n');
  expect(text).toMatch(/\nFailed:\n +\d +p\/a\.ts\n +1 +p\/b\.ts\n +1 +p\/c\.ts\n\n0 passed, 4 failed, 0 skipped\n$/);
  expect(ok).toBe(false);
});

test('a file that passed at its second run is named as flaky, with its first output', () => {
  const entries = collectEntries(
    ['a.ts', 'b.ts'],
    { ...file('a.ts', 1, outcome('passed')), firstFailure: 'expected 1' },
    file('b.ts', 1, outcome('passed')),
  );
  const { text, ok } = summarize(entries);
  expect(text).toMatch(/\nflaky: p\/a\.ts\nexpected 1\n\nFlaky.*\n +p\/a\.ts\n\n2 passed, 0 failed, 0 skipped\n$/);
  expect(ok).toBe(true);
});

test('stored reports add up, and a tier without one has failed', () => {
  const entries = collectEntries(['a.ts'], file('a.ts', 1, outcome('passed')));
  for (const tier of ['unit', 'integration']) saveReport(checkout, tier, entries);
  const { text } = summarize(['unit', 'integration', 'system'].flatMap((tier) => loadReport(checkout, tier)));
  expect(text).toContain('failed: system\ndid not run\n\n2 passed, 1 failed, 0 skipped\n');
});

test('a required peer fails the run if it is not on the path, or if a test did not find it', () => {
  for (const peer of ['etcd', 'zsh']) writeFileSync(join(checkout, peer), '');
  const entries = collectEntries(['a.ts'], file('a.ts', 1, outcome('pending', 'x (skipped: etcd is not installed)')));
  expect(missingPeers(entries, { PATH: checkout })).toEqual([]);
  expect(missingPeers(entries, { PATH: checkout, STEPPE_REQUIRED_PEERS: 'etcd serf zsh' })).toMatchObject([
    { name: 'peer etcd', failed: 1 },
    { name: 'peer serf', failed: 1 },
  ]);
  const inOtherRoot = entries.map((entry) => ({ ...entry, label: 'debian13' }));
  expect(missingPeers(inOtherRoot, { PATH: checkout, STEPPE_REQUIRED_PEERS: 'etcd' })).toEqual([]);
});
