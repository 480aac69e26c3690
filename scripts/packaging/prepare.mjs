// Builds the programs when npm installs the repository as a package, for example with `npm install git+https://…`. npm has
// then installed the root's `devDependencies`, and runs this script twice.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { readRevision } from './revision.mjs';

const root = fileURLToPath(new URL('../..', import.meta.url));
const apps = ['server', 'worker'];
const { npm_config_user_agent: packageManager = '' } = process.env;
if (process.env.npm_config_global === 'true') {
  // npm would link the temporary directory of the build.
  const advice = 'run `npm run pack` in the repository, and install a tarball with `npm install -g`';
  process.stderr.write(`npm cannot build a package from Git for a global installation: ${advice}\n`);
  process.exit(1);
}
const pnpm = join(root, 'node_modules/.bin/pnpm');
// pnpm also runs this script, when it installs the workspace. `npm start` and others build the programs on demand.
const isPackage = !packageManager.startsWith('pnpm/');
if (isPackage && apps.some((app) => !existsSync(join(root, 'apps', app, 'dist/bundle/index.cjs')))) {
  process.env.STEPPE_REVISION = readRevision(root);
  const only = apps.flatMap((app) => ['--filter', `@steppe/${app}...`]);
  run(root, pnpm, 'install', '--frozen-lockfile', '--prefer-offline', ...only);
  for (const app of apps) run(join(root, 'apps', app), process.execPath, join(root, 'scripts/bundle.mjs'));
}

function run(cwd, file, ...args) {
  const { status, error } = spawnSync(file, args, { cwd, stdio: 'inherit', shell: process.platform === 'win32' });
  if (error !== undefined) process.stderr.write(`${file} cannot be started: ${error.message}\n`);
  if (status !== 0) process.exit(status ?? 1);
}
