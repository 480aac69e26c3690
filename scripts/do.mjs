// Runs the repository's tasks: `node scripts/do.mjs <task>`. Needs only Node and npm, because it installs the
// pinned pnpm and all packages first when they are missing or out of date.
import { spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { AFTER_BUILD, DURING_BUILD, runChecks } from './checks.mjs';
import { runQuietly } from './quiet-run.mjs';
import { missingPeers } from './required-peers.mjs';
import { suiteCommand } from './suites.mjs';
import { checkEntry, clearResults, loadReport, readResults, saveReport } from './test-reports.mjs';
import { summarize } from './test-summary.mjs';
import { CONCURRENCY, suitesOf, TIERS, workspaceDirectories } from './test-tiers.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const bin = join(root, 'node_modules', '.bin');
const { packageManager, engines } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const env = {
  ...process.env,
  // Absolute, because turbo starts tasks in the packages' own directories.
  PATH: bin + delimiter + process.env.PATH,
  TURBO_TELEMETRY_DISABLED: '1',
  DO_NOT_TRACK: '1',
};
const PACKAGING = join(root, 'scripts/packaging/main.mjs');
const windows = process.platform === 'win32';
const [task = '', ...args] = process.argv.slice(2);

// Directory of the example modules, which jobs read as `${meta.examples}`. Omitted if it has a comma, which separates pairs.
const dir = join(root, 'examples');
const examples = dir.includes(',') ? [] : [`-meta=examples=${dir}`];

/** Tasks that print only the output of their program, because users may redirect it to a file. */
const PROGRAMS = new Set(['start', 'steppe', 'bench', 'compare', 'fuzz', 'simulate', 'example:shop']);

const force = args.includes('--force') ? ['--force'] : [];

const tasks = {
  /** Only installs, which every task does first. */
  setup: () => undefined,
  build: () => turbo('run', 'build', 'bundle', ...args),
  test,
  'test:unit': testUnit,
  'test:integration': () => testBuilt('integration'),
  'test:system': () => testBuilt('system'),
  /** Sums up the last run of the checks and of each tier. */
  'test:summary': () => printSummary(['checks', ...TIERS].flatMap((name) => loadReport(root, name))),
  start: () => runApp('server', ['agent', '-dev', ...examples, ...args]),
  steppe: () => runApp('server', args),
  'example:shop': async () => {
    await build('bundle', '--filter=@steppe/server', '--filter=@steppe/worker');
    runProgram(join(dir, 'shop', 'start.mjs'), args);
  },
  lint: async () => exitWith((await runChecks({ root, env, only: args })).every((check) => check.passed)),
  format: () => run(join(bin, 'biome'), 'format', '--write', '.'),
  bench,
  fuzz,
  simulate,
  chaos,
  compare,
  pack: () => {
    run(process.execPath, join(root, 'scripts/version.mjs'), '--check');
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
if (!Object.hasOwn(tasks, task)) fail(`unknown task "${task}"; use one of ${Object.keys(tasks).join(', ')}`);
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

/** Runs the static checks and the unit and integration tiers, even after a failure, so that one run shows every problem. */
async function test() {
  // The compiler uses one core most of the time.
  const first = runChecks({ root, env, only: DURING_BUILD });
  const built = await compileAndBundle(force);
  const rest = runChecks({ root, env, only: AFTER_BUILD });
  const [checked] = await Promise.all([Promise.all([first, rest]), built ? bundleTestLibraries() : undefined]);
  const checks = [{ name: 'types and build', passed: built }, ...checked.flat()];
  const entries = checks.map(({ name, passed }) => checkEntry(name, passed));
  saveReport(root, 'checks', entries);
  if (built) entries.push(...(await runTier('unit')), ...(await runTier('integration')));
  printSummary(entries);
}

/** Unit tests load sources, so they need no build. */
async function testUnit() {
  await Promise.all([build('vendor'), bundleTestLibraries()]);
  printSummary(await runTier('unit'));
}

async function testBuilt(tier) {
  if (!(await compileAndBundle([]))) return printSummary([checkEntry('types and build', false)]);
  await bundleTestLibraries();
  printSummary(await runTier(tier));
}

/** @returns whether the build succeeded */
async function compileAndBundle(flags) {
  // One compiler for all packages reads each file once.
  const projects = workspaceDirectories(root).filter((directory) => existsSync(join(root, directory, 'tsconfig.json')));
  const codes = await Promise.all([
    ended(join(bin, 'tsc'), ['-b', ...projects, ...flags]),
    ended(join(bin, 'turbo'), ['run', 'bundle', 'vendor', '--output-logs=errors-only', ...flags]),
  ]);
  return codes.every((code) => code === 0);
}

async function bundleTestLibraries() {
  // Not loaded at the start, because it needs installed packages.
  await (await import('./test-libraries.mjs')).bundleTestLibraries();
}

/** Runs the suites that have files of a tier. @returns the entries of its report */
async function runTier(tier) {
  const started = performance.now();
  const suites = suitesOf(root, tier);
  clearResults(root, suites);
  const runSuites = (directories, concurrency) => {
    // Without a filter, turbo would run every suite.
    if (directories.length === 0) return 0;
    const filters = directories.map((directory) => `--filter=./${directory}`);
    const command = suiteCommand(tier, [...filters, `--concurrency=${concurrency}`, ...force]);
    return ended(join(bin, 'turbo'), command.args, command.env);
  };
  const runFromOutside = async () => {
    if (tier === 'system') await ended(process.execPath, [PACKAGING, 'pack', join(root, 'test/.cache/tarballs')]);
    return runSuites(['test'], 1);
  };
  const packages = suites.map(({ directory }) => directory).filter((directory) => directory !== 'test');
  const codes = await Promise.all([runSuites(packages, CONCURRENCY[tier].packages), runFromOutside()]);
  const entries = readResults(root, suites);
  if (codes.some((code) => code !== 0) && entries.every(({ failed }) => failed === 0)) {
    entries.push(checkEntry(`${tier} tier`, false, 'a suite exited with an error after its tests had passed'));
  }
  saveReport(root, tier, entries);
  process.stdout.write(`The ${tier} tier took ${Math.round((performance.now() - started) / 1_000)} s.\n`);
  return entries;
}

function printSummary(entries) {
  const { text, ok } = summarize([...entries, ...missingPeers(entries, process.env)]);
  process.stdout.write(text);
  exitWith(ok);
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

/** Runs regions in virtual time, and checks the scheduler's promises. */
async function simulate() {
  await build('build', '--filter=@steppe/test');
  runProgram(join(root, 'test', 'dist', 'simulation', 'main.js'), args);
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
  run(process.execPath, PACKAGING, what, join(root, 'tarballs'), ...options);
}

/** Builds an app if necessary and runs it. */
async function runApp(app, appArgs) {
  await build('bundle', `--filter=@steppe/${app}`);
  runProgram(join(root, 'apps', app, 'dist', 'bundle', 'main.mjs'), appArgs);
}

/** Runs a program in the foreground. Forwards signals, and exits with the program's exit code. */
function runProgram(main, programArgs) {
  const child = spawn(process.execPath, ['--enable-source-maps', main, ...programArgs], {
    cwd: userDir(),
    stdio: 'inherit',
  });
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

function exitWith(success) {
  process.exitCode = success ? 0 : 1;
}

function fail(message) {
  process.stderr.write(`${message}\n`);
  process.exit(1);
}
