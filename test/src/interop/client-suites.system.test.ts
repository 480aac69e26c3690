// @needs registry
import { expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { randomBytes } from 'node:crypto';
import { copyFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { startBuiltAgent } from '../kit/cluster.js';
import { steppePath } from '../kit/programs.js';
import { describeWith, GO_FOR_SUITES as GO, PYTHON_FOR_SUITES as PYTHON } from './describe-with-program.js';
import { runToEnd, type Run, type RunOptions } from './run-to-end.js';
import { goResults, pytestResults, unexpected, type KnownTests, type SuiteResults } from './suite-results.js';

const source = (name: string): string => fileURLToPath(new URL(`../../${name}`, import.meta.url));
const directory = createTempDirectory();

const KNOWN = JSON.parse(readFileSync(source('known-failures.json'), 'utf8')) as Readonly<
  Record<'go' | 'python', KnownTests>
>;
const NOTHING_UNEXPECTED = { failed: {}, passed: [], absent: [] };
const SUITE_WAIT_MS = 40 * 60_000;
const TESTED_VERSION = '2.0.6';

/** Runs a program that has to succeed. */
async function mustRun(file: string, args: readonly string[], options: RunOptions): Promise<Run> {
  const run = await runToEnd(file, args, options);
  if (run.code !== 0) throw new Error(`${file} ${args.join(' ')} failed (${String(run.code)}):\n${run.text}`);
  return run;
}

describeWith(GO, 'needs STEPPE_TEST_CLIENTS=1 and Go')("the official Go client's own tests", () => {
  test(
    'fail only where Steppe lacks a feature',
    async () => {
      // The tests start agents of their own, with the `nomad` that they find on the path.
      // Servers accept each other only with the same key, which the test of regions relies on.
      const addKey = `[ "$1" != agent ] || set -- "$@" -encrypt=${randomBytes(32).toString('base64')}`;
      const program = `#!/bin/sh\n${addKey}\nexec '${process.execPath}' '${steppePath}' "$@"\n`;
      writeFileSync(join(directory, 'nomad'), program, { mode: 0o755 });
      const env = {
        ...process.env,
        PATH: `${directory}${delimiter}${process.env['PATH'] ?? ''}`,
        GOTOOLCHAIN: 'local',
        GOFLAGS: '-mod=readonly',
        TMPDIR: directory,
      };
      const go = GO ?? '';
      const client = 'github.com/hashicorp/nomad/api';
      const module = { cwd: source('go-client'), env };
      await mustRun(go, ['mod', 'download', client], module);
      const { text } = await mustRun(go, ['list', '-m', '-f', '{{.Dir}}', client], module);
      const run = async (...flags: readonly string[]): Promise<SuiteResults> => {
        const args = ['test', '-json', '-count=1', '-timeout=30m', ...flags, '.'];
        return goResults((await runToEnd(go, args, { cwd: text.trim(), env })).text);
      };
      const { fails, skipped } = KNOWN.go;
      const first = await run(`-skip=${only(Object.keys(skipped))}`);
      // Many tests wait only a few seconds for an agent, which is too short on a busy machine.
      const again = Object.keys(unexpected(first, fails).failed);
      const second = again.length === 0 ? [] : await run('-parallel=1', `-run=${only(again)}`);
      expect(unexpected(new Map([...first, ...second]), fails)).toEqual(NOTHING_UNEXPECTED);
    },
    SUITE_WAIT_MS,
  );
});

/** A pattern that matches these names and no others. */
const only = (names: readonly string[]): string => `^(${names.join('|')})$`;

describeWith(PYTHON, 'needs STEPPE_TEST_CLIENTS=1 and Python')("python-nomad's own tests", () => {
  test(
    'fail only where Steppe lacks a feature',
    async () => {
      const support = source('python-client');
      const python = join(directory, 'python', 'bin', 'python');
      const pip = (...args: readonly string[]): Promise<Run> =>
        mustRun(python, ['-m', 'pip', '--disable-pip-version-check', ...args], { cwd: directory });
      await mustRun(PYTHON ?? '', ['-m', 'venv', join(directory, 'python')], { cwd: directory });
      await pip('install', '-r', join(support, 'requirements.txt'));
      // Only the source archive has the tests.
      const release = /^python-nomad==.*$/m.exec(readFileSync(join(support, 'requirements.txt'), 'utf8'))?.[0] ?? '';
      await pip('download', '--no-deps', '--no-binary=:all:', release);
      const archive = readdirSync(directory).find((name) => name.endsWith('.tar.gz')) ?? '';
      await mustRun('tar', ['-xzf', archive, '--strip-components=1'], { cwd: directory });
      for (const name of readdirSync(support))
        copyFileSync(join(support, name), join(directory, name.endsWith('.py') ? 'tests' : '', name));

      // The tests use this name and both default ports.
      const agent = await startBuiltAgent('-node=pynomad1', '-acl-enabled');
      try {
        const env = { ...process.env, NOMAD_IP: agent.host, NOMAD_PORT: '4646', NOMAD_VERSION: TESTED_VERSION };
        const { fails, skipped } = KNOWN.python;
        const deselected = Object.keys(skipped).map((name) => `--deselect=${name}`);
        const { text } = await runToEnd(python, ['-m', 'pytest', '-rA', '--tb=short', ...deselected, 'tests'], {
          cwd: directory,
          env,
        });
        expect(unexpected(pytestResults(text), fails)).toEqual(NOTHING_UNEXPECTED);
      } finally {
        await agent.stop();
      }
    },
    SUITE_WAIT_MS,
  );
});
