// `node scripts/do.mjs <task>` installs the pinned pnpm and all packages if they are missing or out of date, and then delegates
// to turbo or to a program. It lets the repository work with only Node.js and npm.
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { readRevision } from './packaging/revision.mjs';

const NOTICE_DELAY_MS = 2_000;
const root = fileURLToPath(new URL('..', import.meta.url));
const bin = join(root, 'node_modules', '.bin');
const { packageManager, engines } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const env = {
  ...process.env,
  // Absolute, because turbo starts tasks in the packages' own directories.
  PATH: bin + delimiter + process.env.PATH,
  TURBO_TELEMETRY_DISABLED: '1',
  DO_NOT_TRACK: '1',
  STEPPE_REVISION: readRevision(root),
};
const asTool = { cwd: root, env, shell: process.platform === 'win32' };
const asUser = { cwd: userDir() };

// Directory of the example modules, which jobs read as `${meta.examples}`. Omitted if it has a comma, which separates pairs.
const dir = join(root, 'examples');
const examples = dir.includes(',') ? [] : [`-meta=examples=${dir}`];

const node = (file, ...rest) => ['node', '--enable-source-maps', join(root, file), ...rest];
const steppe = (...rest) => ({
  needs: ['bundle', '--filter=@steppe/server'],
  command: node('apps/server/dist/bundle/main.mjs', ...rest),
  options: asUser,
});

/** `needs` has the arguments of `turbo run` that build what `command` uses. The user's arguments are appended to `command`. */
const TASKS = {
  setup: {},
  turbo: { command: ['turbo', 'run'] },
  format: { command: ['biome', 'format', '--write', '.'] },
  generate: { command: node('scripts/generate.mjs') },
  docs: { command: node('scripts/site.mjs') },
  test: { command: node('scripts/test.mjs') },
  'test:changed': { command: node('scripts/test-changed.mjs') },
  start: steppe('agent', '-dev', ...examples),
  steppe: steppe(),
  'example:shop': { needs: ['bundle'], command: node('examples/shop/start.mjs'), options: asUser },
  bench: { needs: ['bundle'], command: ['node', 'bench/run.mjs'] },
  fuzz: { needs: ['@steppe/test#build'], command: ['node', '--expose-gc', 'test/dist/fuzz/main.js'] },
  simulate: { needs: ['@steppe/test#build'], command: node('test/dist/simulation/main.js'), options: asUser },
  mutate: { command: node('scripts/mutate.mjs'), options: { ...asTool, ...asUser } },
  'mutate:scheduler': { needs: ['@steppe/test#build'], command: node('test/dist/simulation/mutation/main.js') },
  compare: { needs: ['@steppe/test#build', 'bundle'], command: node('test/dist/compare/main.js'), options: asUser },
  chaos: { needs: ['@steppe/test#build', 'bundle'], command: node('test/dist/chaos/main.js') },
  // A build from turbo's cache would be mixed with the files of earlier builds.
  pack: {
    needs: ['lint:version', 'build', 'bundle', '--force'],
    command: node('scripts/packaging/main.mjs', 'pack', 'tarballs'),
  },
  release: { command: node('scripts/packaging/main.mjs', 'release', 'tarballs') },
};

const [name = '', ...args] = process.argv.slice(2);
requireNode();
if (!Object.hasOwn(TASKS, name)) fail(`unknown task "${name}"; use one of ${Object.keys(TASKS).join(', ')}`);
const task = TASKS[name];
await install();
if (task.needs) await runQuietly('Building', ['turbo', 'run', ...task.needs, '--output-logs=errors-only']);
if (task.command) runInForeground([...task.command, ...args], task.options ?? asTool);

function requireNode() {
  const needed = engines.node.replace('>=', '').split('.').map(Number);
  const [major, minor] = process.versions.node.split('.').map(Number);
  if (major < needed[0] || (major === needed[0] && minor < needed[1])) {
    fail(`Node ${process.versions.node} is too old: Steppe needs Node ${needed.join('.')} or newer`);
  }
}

/** Installs when the lockfile, the platform or the Node ABI differ from what is installed. */
async function install() {
  const stampFile = join(root, 'node_modules', '.steppe-install');
  const hash = createHash('sha256');
  for (const file of ['package.json', 'pnpm-lock.yaml', 'pnpm-workspace.yaml'])
    hash.update(readFileSync(join(root, file)));
  const stamp = hash.update(`${process.platform} ${process.arch} ${process.versions.modules}`).digest('hex');
  if (existsSync(stampFile) && readFileSync(stampFile, 'utf8') === stamp) return;
  const pnpm = existsSync(join(bin, 'pnpm')) ? [join(bin, 'pnpm')] : ['npx', '--yes', packageManager];
  const command = [...pnpm, 'install', '--frozen-lockfile', '--prefer-offline', '--reporter=append-only'];
  await runQuietly('Installing packages', command);
  writeFileSync(stampFile, stamp);
}

/** Shows the output of a tool only if it fails, and on standard error, because users may redirect the output of their program. */
async function runQuietly(activity, [file, ...fileArgs]) {
  const output = [];
  const child = spawn(file, fileArgs, { ...asTool, stdio: ['ignore', 'pipe', 'pipe'] });
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => output.push(chunk));
  const notice = setTimeout(() => process.stderr.write(`${activity}, which can take a minute …\n`), NOTICE_DELAY_MS);
  const [code] = await once(child, 'close').catch((error) => fail(error.message));
  clearTimeout(notice);
  if (code !== 0) fail(Buffer.concat(output).toString(), code ?? 1);
}

/** Forwards signals to a program, and exits with its exit code. */
function runInForeground([file, ...fileArgs], options) {
  const child =
    file === 'node'
      ? spawn(process.execPath, fileArgs, { ...options, stdio: 'inherit', shell: false })
      : spawn(file, fileArgs, { ...options, stdio: 'inherit' });
  // Ctrl-C already reaches the child, which is in the terminal's foreground process group.
  process.on('SIGINT', () => undefined);
  for (const signal of ['SIGTERM', 'SIGHUP']) process.on(signal, () => child.kill(signal));
  child.on('exit', (code, signal) => process.exit(code ?? (signal === 'SIGKILL' ? 137 : 1)));
}

/** The directory that relative paths refer to. npm runs scripts in the package's directory, and passes the user's in `INIT_CWD`. */
function userDir() {
  const isOfNpm = resolve(process.cwd()) === resolve(root);
  return isOfNpm ? (process.env.INIT_CWD ?? process.cwd()) : process.cwd();
}

function fail(message, code = 1) {
  process.stderr.write(`${message}\n`);
  process.exit(code);
}
