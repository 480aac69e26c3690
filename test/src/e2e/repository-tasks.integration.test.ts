import { beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const repository = fileURLToPath(new URL('../../..', import.meta.url));
/**
 * Directory of a repository with the real tasks. Its tools only record their calls, and its program prints its directory and
 * arguments.
 */
let root: string;

const TOOL = `#!/usr/bin/env node
console.log('noise of', process.argv.slice(2).join(' '));
process.exit(process.env.BUILD_FAILS && process.argv[1].endsWith('turbo') ? 3 : 0);
`;
const PROGRAM = 'console.log(JSON.stringify({ folder: process.cwd(), args: process.argv.slice(2) }));';

beforeAll(() => {
  root = createTempDirectory();
  for (const name of ['scripts', 'package.json', 'pnpm-lock.yaml', 'pnpm-workspace.yaml']) {
    cpSync(join(repository, name), join(root, name), { recursive: true });
  }
  for (const directory of ['node_modules/.bin', 'apps/server/dist/bundle', 'jobs/web']) {
    mkdirSync(join(root, directory), { recursive: true });
  }
  for (const tool of ['pnpm', 'turbo']) writeFileSync(join(root, 'node_modules/.bin', tool), TOOL, { mode: 0o755 });
  writeFileSync(join(root, 'apps/server/dist/bundle/main.mjs'), PROGRAM);
});

/** Runs `npm <flags> run --silent steppe -- job run x.hcl` in a directory. */
const steppe = ({ cwd = join(root, 'jobs/web'), flags = [], environment = {} }: Call = {}) => {
  const { PATH = '', HOME = '' } = process.env;
  const { status, stdout, stderr } = spawnSync(
    'npm',
    [...flags, 'run', '--silent', 'steppe', '--', 'job', 'run', 'x.hcl'],
    { cwd, encoding: 'utf8', env: { PATH, HOME, ...environment } },
  );
  return { code: status, out: stdout, error: stderr };
};
interface Call {
  readonly cwd?: string;
  readonly flags?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
}

// The first call also installs the packages.
test("the command line prints only its own output and runs in the user's directory", () => {
  const { code, out } = steppe();
  expect(JSON.parse(out)).toEqual({ folder: join(root, 'jobs/web'), args: ['job', 'run', 'x.hcl'] });
  expect(code).toBe(0);
});

test('the command line can be called from a directory outside of the repository', () => {
  const outside = createTempDirectory();
  const { out } = steppe({ cwd: outside, flags: [`--prefix=${root}`] });
  expect(JSON.parse(out)).toMatchObject({ folder: outside });
});

test('a failed build prints the reason to standard error', () => {
  const { code, out, error } = steppe({ environment: { BUILD_FAILS: '1' } });
  expect({ code, out }).toEqual({ code: 3, out: '' });
  expect(error).toContain('noise of run bundle --filter=@steppe/server');
});
