import { afterEach, describe, expect, test } from '@jest/globals';
import type { TaskResources } from '@steppe/domain';
import { SystemClock } from '@steppe/runtime';
import { createTempDirectory, eventually, freePort } from '@steppe/testing';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { NodeDriver } from '../node-driver.js';
import type { RunningTask } from '../task-driver.js';

const pathOf = (path: string): string => fileURLToPath(new URL(`../../../${path}`, import.meta.url));
const driver = new NodeDriver({
  options: { allowedIsolation: ['process', 'thread', 'sandbox'] },
  clock: new SystemClock(),
  programs: {
    supervisor: pathOf('dist/drivers/supervisor/task-supervisor.js'),
    task: pathOf('dist/drivers/node/node-task.js'),
    thread: pathOf('dist/drivers/node/thread-task.js'),
  },
});
const root = createTempDirectory();
symlinkSync(pathOf('../http/node_modules'), join(root, 'node_modules'));
const ARGS = ['one', '--two', ''];
const running: RunningTask[] = [];
afterEach(async () => {
  await Promise.all(running.splice(0).map((task) => task.stop({ signal: 'SIGKILL', timeoutMs: 0 })));
});

type Env = Record<string, string>;

interface Run {
  readonly output: (name: 'stdout' | 'stderr') => string;
  readonly exitCode: Promise<number>;
  readonly stop: () => unknown;
  readonly events?: readonly string[];
}

function writeProgram(name: string, source: string): string {
  const file = join(createTempDirectory(root), name);
  writeFileSync(file, source);
  return file;
}

async function startTask(module: string, isolation: string, env: Env = {}, config: object = {}): Promise<Run> {
  const logFolder = createTempDirectory(root);
  const taskFolder = join(logFolder, 'task');
  mkdirSync(join(taskFolder, 'secrets'), { recursive: true });
  const events: string[] = [];
  const task = await driver.start({
    allocId: 'a1',
    taskName: 'main',
    config: { module, args: ARGS, isolation, heartbeat: '5m', ...config },
    report: (text) => events.push(text),
    env,
    user: '',
    resources: { cpu: 100, memoryMb: 200, memoryMaxMb: 0, diskMb: 0 } as TaskResources,
    taskFolder,
    logFolder,
    logs: { maxFiles: 1, maxFileSizeMb: 5, disabled: false },
  });
  running.push(task);
  return {
    events,
    output: (name) => {
      const file = join(logFolder, `main.${name}.0`);
      return existsSync(file) ? readFileSync(file, 'utf8') : '';
    },
    exitCode: task.exit.then(({ exitCode }) => exitCode),
    stop: () => task.stop({ signal: 'SIGTERM', timeoutMs: 600_000 }),
  };
}

function startAlone(file: string, env: Env = {}): Run {
  const child = spawn(process.execPath, [file, ...ARGS], { env, cwd: root, stdio: ['ignore', 'pipe', 'pipe'] });
  const output = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const) child[name].on('data', (chunk) => (output[name] += String(chunk)));
  return {
    output: (name) => output[name],
    exitCode: once(child, 'close').then(() => child.exitCode ?? 128 + constants.signals[child.signalCode ?? 'SIGKILL']),
    stop: () => child.kill('SIGTERM'),
  };
}

/** Waits for the end of a program, and stops it if it prints `ready`. */
async function finish({ output, exitCode, stop }: Run): Promise<{ exitCode: number; stdout: string; stderr: string }> {
  let isOver = false;
  void exitCode.then(() => (isOver = true));
  await eventually(() => expect(isOver || output('stdout').includes('ready')).toBe(true));
  if (!isOver) await stop();
  return { exitCode: await exitCode, stdout: output('stdout'), stderr: output('stderr') };
}

const COMPILED = '"use strict";\nObject.defineProperty(exports, "__esModule", { value: true });\n';
const WAIT = 'const timer = setInterval(() => {}, 1000); setTimeout(() => console.log("ready"), 20);';
const MAIN = 'async function main() { console.log("ran"); }\n';
const TASK = 'async function main(context) { console.log("ran"); }\n';
const ROUTES = `const app = express();
  app.get('/', (_, response) => response.send('ok'));
  app.get('/slow', (request, response) => {
    response.write('begun, ');
    setInterval(() => request.socket.server.listening || response.writableEnded || response.end('finished'), 5);
  });`;
const APP = `import express from 'express'; ${ROUTES}`;
const LISTEN = 'listen(0, "127.0.0.1", () => setTimeout(() => console.log("ready"), 20))';

const PROGRAMS = Object.entries({
  'output.mjs': 'console.log("out"); console.error("err");',
  'exit-code.mjs': 'Promise.reject(new Error()).catch(() => { process.exitCode = 3; });',
  'exit-code.cjs': 'process.exitCode = 4;',
  'exit.cjs': 'setInterval(() => process.exit(5), 1);',
  'caught.cjs': 'process.on("uncaughtException", (_, origin) => console.log(origin)); console.log("ran"); throw 1;',
  'caught.mjs': 'process.on("uncaughtException", (_, origin) => console.log(origin)); console.log("ran"); throw 1;',
  'await.mjs': 'await new Promise((resolve) => setTimeout(resolve, 20)); console.log("ran");',
  'main.cjs': 'console.log(require.main === module, module.id);',
  'main.mjs': 'console.log(process.argv[1] === import.meta.filename, import.meta.main);',
  'detected.js': 'import "node:os"; console.log("ran");',
  'no-extension': '#!/usr/bin/env node\nconsole.log(require.main === module);',
  'arguments.cjs': 'console.log(process.argv, process.execArgv, process.env, typeof process.send);',
  // The driver listens for SIGUSR1, which would otherwise open an inspector.
  'listeners.cjs':
    'setTimeout(() => console.log(process.eventNames().filter((name) => /^SIG(?!USR1)/.test(String(name)))), 20);',
  'stopped.cjs': WAIT,
  'stopped-awaiting.mjs': `${WAIT} await new Promise(() => {});`,
  'handler.mjs': `${WAIT} process.on("SIGTERM", (name) => { console.log(name); process.exitCode = 7; clearInterval(timer); });`,
  'fork.cjs': `if (process.send) console.log(process.execArgv, process.env);
    else require('child_process').fork(__filename, { silent: true }).stdout.on('data', (text) => console.log(String(text)));`,
  'worker.mjs': `import { Worker, workerData, parentPort } from 'node:worker_threads';
    if (workerData) parentPort.postMessage([process.execArgv, { ...process.env }]);
    else new Worker(import.meta.filename, { workerData: 1 }).on('message', console.log);`,
  'class.mjs': 'export default class Job {}; console.log("ran");',
  'object.cjs': 'module.exports = { default() { console.log("called"); } };',
  'request-handler.cjs': `module.exports = (_, response) => response.end(); require('http').createServer(module.exports).${LISTEN};`,
  'factory.cjs': `module.exports = (options) => require('http').createServer();
    if (require.main === module) setTimeout(() => module.exports({}).${LISTEN}, 50);`,
  'calls-itself.mjs': `export default ${TASK} await main({});`,
  'calls-if-main.cjs': `function main(_) { console.error('ran'); } module.exports = main; if (require.main === module) main();`,
  'wrapper-if-main.cjs': `${MAIN} module.exports = () => main(); if (require.main === module) main();`,
  'calls-later.mjs': `import { pbkdf2 } from 'node:crypto'; export default ${TASK} pbkdf2('a', 'b', 1e5, 8, 'sha1', main);`,
  'calls-and-exits.cjs': `module.exports = main; ${MAIN} setTimeout(() => main().then(() => process.exit(0)), 20);`,
  'calls-and-waits.cjs': `module.exports = function main() { ${WAIT} }; module.exports();`,
  'stopped-before-a-call.mjs': `export default ${TASK} ${WAIT} process.on('SIGTERM', () => clearInterval(timer));`,
  'exits-while-loading.mjs': `export default ${MAIN} await main(); process.exit(0);`,
  'app-listens.mjs': `${APP} app.${LISTEN}; export default app;`,
  'app-listens-later.mjs': `${APP} setTimeout(() => app.${LISTEN}, 50); export default app;`,
});

const PROCESS_PROGRAMS = Object.entries({
  'order.cjs': 'Promise.resolve().then(() => console.log("promise")); process.nextTick(() => console.log("tick"));',
  'exit-events.cjs': 'for (const name of ["beforeExit", "exit"]) process.on(name, () => console.log(name));',
  'throws.cjs': 'throw new Error("bad");',
  'throws.mjs': 'await 1; throw new Error("bad");',
  'rejects.cjs': 'Promise.reject(new Error("bad"));',
  'syntax.mjs': 'const = 1;',
  'unsettled.mjs': 'await new Promise(() => {});',
  'kills-itself.cjs': 'setInterval(() => process.kill(process.pid, "SIGINT"), 10);',
  'stdin.cjs': 'process.stdin.on("end", () => console.log("end")).resume();',
  'cluster.mjs': `import cluster from 'node:cluster';
    if (cluster.isPrimary) cluster.fork().on('exit', (code) => { process.exitCode = code; });
    else { console.log(process.argv, process.execArgv, process.env); process.exit(6); }`,
  'cluster-app.mjs': `import cluster from 'node:cluster'; ${APP} export default app;
    if (cluster.isPrimary) cluster.fork().on('listening', () => cluster.disconnect());
    else app.listen(0, '127.0.0.1');`,
});

const FUNCTIONS = Object.entries({
  'open-timer.mjs': 'export default (_) => { setInterval(() => {}, 1000); console.log("ran"); };',
  'closed-server.cjs':
    'module.exports = (_) => { require("net").createServer().listen(0).close(); setInterval(() => {}, 1000); console.log("ran"); };',
  'after-await.mjs': `await import('node:os'); export default ${TASK}`,
  'reads-a-file.mjs': `import { readFile } from 'node:fs/promises'; await readFile(import.meta.filename); export default ${TASK}`,
  'with-a-package.mjs': `import 'express'; export default ${TASK}`,
  'detected.js': `export default ${TASK}`,
  'plain.cjs': `module.exports = ${TASK}`,
  'compiled.cjs': `${COMPILED} exports.default = main; ${TASK}`,
  'no-parameter.mjs': `export default ${MAIN}`,
  'after-a-timer.mjs': `export default ${TASK} setTimeout(() => {}, 20);`,
  'commented-check.cjs': `// if (require.main === module) main();\nmodule.exports = ${TASK}`,
  'check-inside.cjs': 'module.exports = () => console.log(require.main === module && "ran");',
  'usage.mjs': `const usage = process.argv[1] + ' FILE'; export default ${TASK}`,
  'local-run.mjs': `export default ${TASK} if (process.env.LOCAL) await main({ args: [] });`,
});

/** Modules that need `run`, each with the reason that the event gives, and with its output. */
const UNCLEAR = [
  ['two-parameters.cjs', 'module.exports = (left, right) => console.log("ran");', 'several parameters', ''],
  ['exits.mjs', `export default ${TASK} setTimeout(process.exit, 1000);`, 'has ended the process', ''],
  [
    'side-server.mjs',
    `import net from 'node:net'; net.createServer().listen(0).unref(); export default ${TASK}`,
    'has then ended',
    '',
  ],
  [
    'closure.mjs',
    `${MAIN} const wrap = (work) => () => work(); wrap(() => 1)(); export default wrap(main);`,
    'may have called it',
    '',
  ],
  ['generator.mjs', 'export default function* (context) { console.log("ran"); }', 'is a generator', ''],
] as const;

async function compare(file: string, isolation: string, env: Env = {}): Promise<void> {
  const runs = await Promise.all([finish(await startTask(file, isolation, env)), finish(startAlone(file, env))]);
  // With source maps, Node.js spaces an uncaught error differently, and names its own frames differently.
  const [task, alone] = runs.map((run) => ({
    ...run,
    stderr: run.stderr.split('\n').filter((line) => line !== '' && !line.includes('node:internal')),
  }));
  expect(task).toEqual(alone);
}

test.each(PROCESS_PROGRAMS)('%s behaves as under `node FILE`', (name, source) =>
  compare(writeProgram(name, source), 'process'),
);

test('the imports in NODE_OPTIONS finish before the program begins', async () => {
  const first = writeProgram('first.mjs', 'await new Promise((resolve) => setTimeout(resolve, 50)); console.log(1);');
  await compare(writeProgram('main.mjs', 'console.log(2, import.meta.main);'), 'process', {
    NODE_OPTIONS: `--import ${first}`,
  });
});

describe.each(['process', 'thread'])('in a %s', (isolation) => {
  const run = async (name: string, source: string, env: Env = {}): ReturnType<typeof finish> =>
    finish(await startTask(writeProgram(name, source), isolation, env));

  test.each(PROGRAMS)('%s behaves as under `node FILE`', (name, source) =>
    compare(writeProgram(name, source), isolation),
  );

  test('a program behind a symbolic link runs once', async () => {
    const file = writeProgram('main.mjs', 'console.log("ran");');
    symlinkSync(file, `${file}.link`);
    await compare(`${file}.link`, isolation);
  });

  test.each(FUNCTIONS)('the function of %s is called once, and ends the task', async (name, source) => {
    expect(await run(name, source)).toMatchObject({ exitCode: 0, stdout: 'ran\n' });
  });

  test.each(UNCLEAR)('%s fails, and its function is not called', async (name, source, reason, stdout) => {
    const task = await startTask(writeProgram(name, source), isolation);
    expect(await finish(task)).toEqual({ exitCode: 1, stdout, stderr: expect.stringContaining(reason) });
    expect(task.events).toEqual([expect.stringContaining(reason)]);
    expect(task.events?.[0]).toMatch(/run = "function".*run = "program"/);
  });

  test.each([
    [`export default ${TASK}`, /does not set run, so the node driver calls the default function/],
    ['export default (_) => { setTimeout(() => {}, 60_000); }', /does not wait for a timer/],
    [`import net from 'node:net'; net.createServer().${LISTEN}; export default ${TASK}`, /has started a server/],
  ])('a task event says what the driver has decided: %s', async (source, event) => {
    const task = await startTask(writeProgram('main.mjs', source), isolation);
    await eventually(() => expect(task.events).toContainEqual(expect.stringMatching(event)));
  });

  test.each([
    ['program', 'by hand\n'],
    ['function', 'called one\n'],
  ])('run = "%s" decides what runs', async (run, stdout) => {
    const source = `module.exports = ({ args }) => console.log('called', args[0]);
      if (require.main === module || !module.parent) console.log('by hand');`;
    const task = await startTask(writeProgram('main.cjs', source), isolation, {}, { run });
    expect([await finish(task), task.events]).toEqual([{ exitCode: 0, stdout, stderr: '' }, []]);
  });

  test('with run = "function", a module that exits before the call fails', async () => {
    const module = writeProgram('main.cjs', `${MAIN} module.exports = main; process.exit(0);`);
    const task = await startTask(module, isolation, {}, { run: 'function' });
    expect([await task.exitCode, task.events]).toEqual([1, [expect.stringContaining('has ended the process before')]]);
  });

  test('run = "function" fails without one, and run = "program" still serves an app', async () => {
    const none = await startTask(
      writeProgram('main.mjs', 'export const main = () => 1;'),
      isolation,
      {},
      { run: 'function' },
    );
    expect([await none.exitCode, none.events]).toEqual([1, [expect.stringContaining('is not a function')]]);
    const PORT = `${await freePort()}`;
    await startTask(writeProgram('main.mjs', `${APP} export default app;`), isolation, { PORT }, { run: 'program' });
    expect(await (await eventually(() => fetch(`http://127.0.0.1:${PORT}/`))).text()).toBe('ok');
  });

  test('a function keeps its exit code and all of its output', async () => {
    const source =
      'export default (_) => { for (let i = 0; i < 1000; i++) console.log("x".repeat(999)); process.exitCode = 3; };';
    const { exitCode, stdout } = await run('main.mjs', source);
    expect([exitCode, stdout.length]).toEqual([3, 1_000_000]);
  });

  test.each([
    ['signal.addEventListener("abort", () => server.close())', 0],
    ['', 143],
  ])('a server outlives the function that has started it, until it is stopped: %s', async (handler, exitCode) => {
    const source = `import { createServer } from 'node:net';
      export default ({ signal }) => {
        const server = createServer().listen(0, 'localhost', () => setTimeout(() => console.log('ready'), 50));
        ${handler}
      };`;
    expect(await run('main.mjs', source)).toMatchObject({ exitCode, stdout: 'ready\n' });
  });

  test('a function that its signal interrupts succeeds', async () => {
    const source = `import { once } from 'node:events';
      export default ({ signal }) => { console.log('ready'); return once(process, 'never', { signal }); };`;
    expect(await run('main.mjs', source)).toMatchObject({ exitCode: 0, stderr: '' });
  });

  test.each([
    ['default.mjs', 'NOMAD_PORT_http', `${APP} export default app;`],
    ['plain.cjs', 'PORT', `const express = require('express'); ${ROUTES} module.exports = app;`],
    ['compiled.cjs', 'PORT', `${COMPILED} const express = require('express'); ${ROUTES} exports.default = app;`],
    ['conditional.mjs', 'PORT', `${APP} if (process.env.DEV) { app.${LISTEN}; } export default app;`],
  ])('the app of %s is served on %s, and finishes its requests when it is stopped', async (name, variable, source) => {
    const port = await freePort();
    const task = await startTask(writeProgram(name, source), isolation, { [variable]: `${port}` });
    const response = await eventually(() => fetch(`http://127.0.0.1:${port}/slow`));
    await task.stop();
    expect([await response.text(), await task.exitCode]).toEqual(['begun, finished', 0]);
  });

  test('an app beside another server of the program is served', async () => {
    const PORT = `${await freePort()}`;
    const source = `import { createServer } from 'node:http'; ${APP} createServer().${LISTEN}; export default app;`;
    await startTask(writeProgram('main.mjs', source), isolation, { PORT });
    expect(await (await eventually(() => fetch(`http://127.0.0.1:${PORT}/`))).text()).toBe('ok');
  });

  test('an app whose database refuses the connection is not served', async () => {
    const source = `import { connect } from 'node:net'; ${APP} export default app;
      connect(${await freePort()}, '127.0.0.1', () => app.listen(process.env.PORT)).on('error', console.error);`;
    const task = await startTask(writeProgram('main.mjs', source), isolation, { PORT: `${await freePort()}` });
    expect([await task.exitCode, task.events]).toEqual([1, [expect.stringContaining('without serving its app')]]);
  });

  test('an app that another module serves later gets its port', async () => {
    const serve = writeProgram(
      'serve.mjs',
      'export default (app) => setTimeout(() => app.listen(process.env.PORT, (error) => console.log("ready", error)), 100);',
    );
    const file = writeProgram('main.mjs', `import serve from '${serve}'; ${APP} serve(app); export default app;`);
    const task = await startTask(file, isolation, { PORT: `${await freePort()}` });
    expect(await finish(task)).toEqual({ exitCode: 143, stdout: 'ready undefined\n', stderr: '' });
  });

  test.each<[Env, string]>([
    [{}, 'the task has no port'],
    [{ NOMAD_PORT_a: '20001', NOMAD_PORT_b: '20002' }, 'several ports: set PORT to one of NOMAD_PORT_'],
    [{ PORT: 'http' }, 'PORT is not a port: "http"'],
  ])('an app fails with %j: %s', async (env, message) => {
    const result = await run('main.mjs', `${APP} export default app;`, env);
    expect(result).toMatchObject({ exitCode: 1, stderr: expect.stringContaining(message) });
  });
});
