// Runs the repository's tasks: `node scripts/do.mjs <task>`. Needs only Node and npm, because it installs the
// pinned pnpm and all packages first when they are missing or out of date.
import { spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { AFTER_BUILD, DURING_BUILD, runChecks } from './checks.mjs';
import { runQuietly } from './quiet-run.mjs';
import { suiteCommand } from './suites.mjs';
import { clearResults, summarize } from './test-summary.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const bin = join(root, 'node_modules', '.bin');
const { packageManager, engines } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const env = {
  ...process.env,
  // Absolute, because turbo starts tasks in the packages' own folders.
  PATH: bin + delimiter + process.env.PATH,
  TURBO_TELEMETRY_DISABLED: '1',
  DO_NOT_TRACK: '1',
};
const windows = process.platform === 'win32';
const [task = '', ...args] = process.argv.slice(2);

// Folder of the example modules, which jobs read as `${meta.examples}`. Omitted if it has a comma, which separates pairs.
const folder = join(root, 'examples');
const examples = folder.includes(',') ? [] : [`-meta=examples=${folder}`];

/** Tasks that print only the output of their program, because users may redirect it to a file. */
const PROGRAMS = new Set(['start', 'steppe', 'bench', 'compare', 'fuzz', 'example:shop']);

/**
 * Suites that start processes, in the order in which they begin. All lanes end at about the same time. Containers come long
 * before the suites with a browser, which gives up its requests when the networks of the machine change.
 */
const IN_ORDER = ['containers', 'processes', 'install', 'api', 'regions', 'console', 'interop'].map(
  (name) => `test:${name}`,
);

const tasks = {
  /** Only installs, which every task does first. */
  setup: () => undefined,
  build: () => turbo('run', 'build', 'bundle', ...args),
  test,
  start: () => runApp('server', ['agent', '-dev', ...examples, ...args]),
  steppe: () => runApp('server', args),
  'example:shop': async () => {
    await build('bundle', '--filter=@steppe/server', '--filter=@steppe/worker');
    runProgram(join(folder, 'shop', 'start.mjs'), args);
  },
  lint: async () => exitWith((await runChecks({ root, env, only: args })).every((check) => check.passed)),
  format: () => run(join(bin, 'biome'), 'format', '--write', '.'),
  bench,
  fuzz,
  chaos,
  compare,
  pack: () => {
    // turbo leaves the files of earlier builds in place when it restores one from its cache.
    for (const app of ['server', 'worker'])
      rmSync(join(root, 'apps', app, 'dist/bundle'), { recursive: true, force: true });
    turbo('run', 'build', 'bundle', '--output-logs=errors-only');
    packaging('pack');
  },
  /** Publishes what `pack` has packed. Takes the flags of `npm publish`. */
  release: () => packaging('release', ...args),
};

requireNode();
if (!Object.hasOwn(tasks, task)) fail(`unknown task "${task}"; there is ${Object.keys(tasks).join(', ')}`);
await install();
await tasks[task]();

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
  if (PROGRAMS.has(task)) await prepare('Installing packages', ...command);
  else run(...command);
  writeFileSync(stampFile, stamp);
}

/** Runs the static checks and all jest suites, even after a failure, so that one run shows every problem. */
async function test() {
  const force = args.includes('--force') ? ['--force'] : [];
  clearResults(root);
  const quiet = '--output-logs=errors-only';
  // The compiler uses one core most of the time.
  const first = runChecks({ root, env, only: DURING_BUILD });
  // One compiler for all packages reads each file once.
  const steps = [
    ended(join(bin, 'tsc'), ['-b', ...projects(), ...force]),
    ended(join(bin, 'turbo'), ['run', 'bundle', 'vendor', quiet, ...force]),
  ];
  const built = (await Promise.all(steps)).every((code) => code === 0);
  // Not loaded at the start, because it needs installed packages.
  const { bundleTestLibraries } = await import('./test-libraries.mjs');
  const rest = runChecks({ root, env, only: AFTER_BUILD });
  const [checked] = await Promise.all([Promise.all([first, rest]), built ? bundleTestLibraries() : undefined]);
  const checks = [{ name: 'types and build', passed: built }, ...checked.flat()];
  if (built) {
    // More suites than cores run at the same time, because those that start processes spend much of their time waiting. With a
    // sixth one, tests exceed their time.
    const suites = (name, concurrency) => {
      const command = suiteCommand([name, `--concurrency=${concurrency}`, ...force]);
      return ended(join(bin, 'turbo'), command.args, command.env);
    };
    const waiting = [...IN_ORDER];
    const lane = async () => {
      for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) await suites(next, 1);
    };
    const packages = suites('test', 2).then(() => Promise.all([lane(), lane()]));
    await Promise.all([packages, lane(), lane(), lane()]);
  }
  exitWith(summarize({ root, checks }));
}

async function bench() {
  await build('bundle');
  run(process.execPath, join(root, 'bench', 'run.mjs'), ...args);
}

/** Runs the fuzz tests for longer than `npm test` does. */
async function fuzz() {
  await build('build', '--filter=@steppe/test');
  run(process.execPath, '--expose-gc', join(root, 'test', 'dist', 'fuzz', 'main.js'), ...args);
}

/** Compares the command line with that of Nomad. */
async function compare() {
  await build('build', 'bundle', '--filter=@steppe/test', '--filter=@steppe/server');
  runProgram(join(root, 'test', 'dist', 'compare', 'main.js'), args);
}

/** Injects faults into a region for a given time. */
function chaos() {
  turbo('run', 'build', 'bundle', '--output-logs=errors-only');
  run(process.execPath, join(root, 'test', 'dist', 'chaos', 'main.js'), ...args);
}

function packaging(what, ...options) {
  run(process.execPath, join(root, 'scripts/packaging/main.mjs'), what, join(root, 'tarballs'), ...options);
}

/** Builds an app if necessary and runs it. */
async function runApp(app, appArgs) {
  await build('bundle', `--filter=@steppe/${app}`);
  runProgram(join(root, 'apps', app, 'dist', 'bundle', 'main.mjs'), appArgs);
}

/** Runs a program in the foreground. Forwards signals, and exits with the program's exit code. */
function runProgram(main, programArgs) {
  const child = spawn(process.execPath, ['--enable-source-maps', main, ...programArgs], {
    cwd: userFolder(),
    stdio: 'inherit',
  });
  // Ctrl-C already reaches the child, which is in the terminal's foreground process group.
  process.on('SIGINT', () => undefined);
  for (const signal of ['SIGTERM', 'SIGHUP']) process.on(signal, () => child.kill(signal));
  child.on('exit', (code, signal) => process.exit(code ?? (signal === 'SIGKILL' ? 137 : 1)));
}

/** The folder that relative paths refer to. npm runs scripts in the package's folder, and passes the user's in `INIT_CWD`. */
function userFolder() {
  const isOfNpm = resolve(process.cwd()) === resolve(root);
  return isOfNpm ? (process.env.INIT_CWD ?? process.cwd()) : process.cwd();
}

/** Builds the files that a program needs. */
function build(...turboArgs) {
  return prepare('Building', join(bin, 'turbo'), 'run', ...turboArgs, '--output-logs=errors-only');
}

/** Runs a preparatory command, and shows its output only if it fails. */
async function prepare(what, file, ...fileArgs) {
  mkdirSync(join(root, '.cache'), { recursive: true });
  const code = await runQuietly(what, file, fileArgs, { cwd: root, env, shell: windows });
  if (code !== 0) process.exit(code);
}

function turbo(...turboArgs) {
  run(join(bin, 'turbo'), ...turboArgs);
}

function run(file, ...fileArgs) {
  const { status } = spawnTask(file, fileArgs);
  if (status !== 0) process.exit(status ?? 1);
}

function spawnTask(file, fileArgs) {
  mkdirSync(join(root, '.cache'), { recursive: true });
  return spawnSync(file, fileArgs, { cwd: root, env, stdio: ['ignore', 'inherit', 'inherit'], shell: windows });
}

/** Runs a program beside others. Resolves with its exit code, or with an error if it cannot start. */
function ended(file, fileArgs, moreEnv = {}) {
  mkdirSync(join(root, '.cache'), { recursive: true });
  const child = spawn(file, fileArgs, {
    cwd: root,
    env: { ...env, ...moreEnv },
    stdio: ['ignore', 'inherit', 'inherit'],
    shell: windows,
  });
  return new Promise((resolve) => {
    for (const event of ['error', 'close']) child.once(event, resolve);
  });
}

/** Folders with TypeScript projects. */
function projects() {
  const parents = ['packages', 'apps', 'docs'].flatMap((parent) =>
    readdirSync(join(root, parent)).map((name) => join(parent, name)),
  );
  return [...parents, 'test', 'bench'].filter((folder) => existsSync(join(root, folder, 'tsconfig.json')));
}

function exitWith(success) {
  process.exitCode = success ? 0 : 1;
}

function fail(message) {
  process.stderr.write(`${message}\n`);
  process.exit(1);
}
