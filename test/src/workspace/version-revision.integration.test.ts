import { expect, test } from '@jest/globals';
import { createTempDirectory, programOnPath, skipUnless, writeFiles } from '@steppe/testing';
import { build, stop as stopEsbuild } from 'esbuild';
import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { root } from './workspace-dirs.js';

const MODULE = pathToFileURL(join(root, 'scripts/packaging/revision.mjs')).href;

const runModule = (source: string, env: object = {}): string =>
  execFileSync(process.execPath, ['--input-type=module'], {
    input: source,
    env: { ...process.env, ...env },
    encoding: 'utf8',
  });

const readRevision = (directory: string, env?: object): string =>
  runModule(
    `import { readRevision } from '${MODULE}'; process.stdout.write(readRevision(${JSON.stringify(directory)}));`,
    env,
  );

const withGit = skipUnless(test, programOnPath('git') !== undefined, 'git is not installed');

withGit('the revision is the commit of the checkout itself, and shows uncommitted changes', () => {
  const directory = createTempDirectory();
  const settings = ['user.name=test', 'user.email=test@example.com', 'commit.gpgsign=false'].flatMap((s) => ['-c', s]);
  const env = { PATH: process.env['PATH'] };
  const git = (...args: readonly string[]): string =>
    execFileSync('git', [...settings, ...args], { cwd: directory, env, encoding: 'utf8', stdio: 'pipe' }).trim();
  writeFiles(directory, { '.gitignore': 'dist\n', 'copy/source': 'a', 'dist/built': '' });
  git('init');
  expect(readRevision(directory)).toBe('');
  git('add', '.');
  git('commit', '-m', 'First');
  const commit = git('rev-parse', 'HEAD');
  expect(readRevision(directory)).toBe(commit);
  expect(readRevision(directory, { PATH: '' })).toBe('');
  expect(readRevision(join(directory, 'copy'))).toBe('');
  expect(readRevision(createTempDirectory(), { GIT_DIR: join(directory, '.git') })).toBe('');
  writeFiles(directory, { untracked: '' });
  expect(readRevision(directory)).toBe(`${commit}+CHANGES`);
  rmSync(join(directory, 'untracked'));
  writeFiles(directory, { 'copy/source': 'b' });
  expect(readRevision(directory)).toBe(`${commit}+CHANGES`);
});

test.each([
  ['abc+CHANGES', ['Revision abc+CHANGES', '']],
  ['', ['']],
])('a bundle with the revision %j ends its version with %j', async (revision, lines) => {
  const { outputFiles } = await build({
    stdin: {
      contents: "import { versionText } from './build.ts'; process.stdout.write(versionText());",
      resolveDir: join(root, 'packages/agent-core/src/identity'),
    },
    bundle: true,
    write: false,
    define: { STEPPE_REVISION: JSON.stringify(revision) },
  });
  await stopEsbuild();
  expect(
    runModule(outputFiles[0]?.text ?? '')
      .split('\n')
      .slice(2),
  ).toEqual(lines);
});

test('turbo makes new bundles for another revision, and repeats no other task for it', () => {
  const { tasks } = JSON.parse(readFileSync(join(root, 'turbo.json'), 'utf8')) as {
    readonly tasks: Readonly<Record<string, { readonly env?: readonly string[] }>>;
  };
  expect(Object.keys(tasks).filter((name) => tasks[name]?.env?.includes('STEPPE_REVISION'))).toEqual(['bundle']);
});
