import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { TaskResources } from '@steppe/domain';
import { SystemClock } from '@steppe/runtime';
import { isAlive } from '@steppe/runtime/internal';
import { createTempDirectory, skipUnless } from '@steppe/testing';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { recordsDirectory } from '../alloc-fs/records.js';
import { DRIVER_CONFORMANCE } from '../testing/driver-conformance.js';
import { NodeDriver } from './node-driver.js';
import { RawExecDriver } from './raw-exec-driver.js';
import type { RunRecord } from './supervisor/supervised-command.js';
import type { RunningTask, TaskDriver, TaskStart } from './task-driver.js';

/** The programs run compiled, as in an installation. */
const program = (file: string): string => fileURLToPath(new URL(`../../dist/drivers/${file}.js`, import.meta.url));
const clock = new SystemClock();
const rawExec = new RawExecDriver({ enabled: true }, { clock, program: program('supervisor/task-supervisor') });
const node = new NodeDriver({
  options: { allowedIsolation: ['process', 'thread', 'sandbox'] },
  clock,
  programs: {
    supervisor: program('supervisor/task-supervisor'),
    task: program('node/node-task'),
    thread: program('node/thread-task'),
  },
});

let directory: string;
const running: RunningTask[] = [];
/** All tests share one supervisor. */
const root = createTempDirectory();
beforeEach(() => {
  directory = createTempDirectory(root);
  for (const name of ['task', 'logs']) mkdirSync(join(directory, name));
});
afterEach(async () => {
  await Promise.all(running.splice(0).map((task) => task.stop({ signal: 'SIGKILL', timeoutMs: 0 })));
});

const RESOURCES = { cpu: 100, memoryMb: 100, memoryMaxMb: 0, diskMb: 0 } as TaskResources;
const startOf = (config: object, changes: Partial<TaskStart> = {}): TaskStart => ({
  allocId: 'a1',
  taskName: 'main',
  config: { ...config },
  env: { GREETING: 'hello', NOMAD_TASK_NAME: 'main', NOMAD_ALLOC_INDEX: '3' },
  user: '',
  resources: RESOURCES,
  taskFolder: join(directory, 'task'),
  logFolder: join(directory, 'logs'),
  logs: { maxFiles: 2, maxFileSizeMb: 1, disabled: false },
  ...changes,
});

async function start(driver: TaskDriver, config: object, changes: Partial<TaskStart> = {}): Promise<RunningTask> {
  const task = await driver.start(startOf(config, changes));
  running.push(task);
  return task;
}

const log = (type: string, number = 0): string =>
  readFileSync(join(directory, 'logs', `main.${type}.${number}`), 'utf8');
const pause = (): Promise<void> =>
  new Promise((resolve) => {
    setTimeout(resolve, 5);
  });
const supervisorPid = (): number => {
  const { supervisor } = JSON.parse(
    readFileSync(join(recordsDirectory(join(directory, 'task')), 'run.json'), 'utf8'),
  ) as RunRecord;
  return supervisor.pid;
};
/** Waits for a file that a task writes when it is ready. */
async function written(name: string): Promise<string> {
  const file = join(directory, 'task', name);
  for (;;) {
    if (existsSync(file) && readFileSync(file, 'utf8') !== '') return readFileSync(file, 'utf8');
    await pause();
  }
}

const testOnLinux = skipUnless(test, process.platform === 'linux', 'needs Linux');

describe('raw_exec', () => {
  const shell = (script: string) => ({ command: '/bin/sh', args: ['-c', script] });

  test.each(DRIVER_CONFORMANCE)('$title', ({ run }) =>
    run({
      create: () => rawExec,
      folder: directory,
      tasks: {
        waiting: shell('sleep 100'),
        ending: shell('true'),
        invalid: { command: 'sh', colour: 'red' },
        failing: shell('echo hello; exit 3'),
      },
      isDurable: true,
    }),
  );

  test('runs a command in the task directory with only the task environment, and records output and exit code', async () => {
    process.env['AGENT_SECRET'] = 'not for tasks';
    const task = await start(rawExec, shell('echo "$GREETING${AGENT_SECRET}"; pwd; echo problem >&2; exit 3'));
    expect(await task.exit).toEqual({ exitCode: 3, signal: 0, oomKilled: false, reason: '' });
    expect(log('stdout')).toBe(`hello\n${join(directory, 'task')}\n`);
    expect(log('stderr')).toBe('problem\n');
  });

  test('stops the whole process group of a command, by force if it ignores the signal', async () => {
    const task = await start(rawExec, shell('trap "" INT; sleep 100 & echo $! > child; wait; sleep 100'));
    const child = Number(await written('child'));
    expect((await task.usage()).pids.length).toBeGreaterThanOrEqual(2);
    await task.stop({ signal: '', timeoutMs: 50 });
    expect(await task.exit).toMatchObject({ exitCode: 137, signal: 9 });
    expect(isAlive(child)).toBe(false);
  });

  test('forwards signals', async () => {
    const task = await start(
      rawExec,
      shell('trap "echo got it; exit 7" HUP; echo > ready; while :; do sleep 0.02; done'),
    );
    await written('ready');
    await expect(task.signal('SIGNONE')).rejects.toThrow('invalid signal "SIGNONE"');
    await task.signal('HUP');
    expect(await task.exit).toMatchObject({ exitCode: 7 });
    expect(log('stdout')).toBe('got it\n');
  });

  test('sends signals of users only to the main process, as its children may have no handler', async () => {
    const child = `trap "echo got it > child-heard" HUP; echo > child-ready; while :; do sleep 0.02; done`;
    const main = `trap "echo yes > heard" HUP; /bin/sh -c '${child}' & while :; do sleep 0.02; done`;
    const task = await start(rawExec, shell(main));
    await written('child-ready');
    for (const signal of ['HUP', 'SIGHUP']) {
      rmSync(join(directory, 'task', 'heard'), { force: true });
      await task.signal(signal);
      await written('heard');
    }
    expect(existsSync(join(directory, 'task', 'child-heard'))).toBe(false);
    await task.stop({ signal: 'SIGKILL', timeoutMs: 1_000 });
  });

  test('is recovered by another agent while running and after it has ended', async () => {
    const first = await start(
      rawExec,
      shell('echo $$ > pid; while [ ! -e go ]; do sleep 0.02; done; echo done; exit 4'),
    );
    await written('pid');
    await first.detach();
    const handle = JSON.parse(JSON.stringify(first.handle)) as typeof first.handle;
    const again = await rawExec.recover(handle, startOf({}));
    writeFileSync(join(directory, 'task', 'go'), 'go');
    expect(await again?.exit).toMatchObject({ exitCode: 4 });
    const later = await rawExec.recover(handle, startOf({}));
    expect(await later?.exit).toMatchObject({ exitCode: 4 });
    expect(log('stdout')).toBe('done\n');
    rmSync(recordsDirectory(join(directory, 'task')), { recursive: true });
    expect(await rawExec.recover(handle, startOf({}))).toBeUndefined();
  });

  test('survives its supervisor, and the next one captures its output and exit status', async () => {
    const script = 'echo before; echo > ready; while [ ! -e go ]; do sleep 0.02; done; echo after; exit 6';
    const task = await start(rawExec, shell(script));
    await written('ready');
    const killed = supervisorPid();
    process.kill(killed, 'SIGKILL');
    writeFileSync(join(directory, 'task', 'go'), 'go');
    expect(await task.exit).toEqual({ exitCode: 6, signal: 0, oomKilled: false, reason: '' });
    expect(log('stdout')).toBe('before\nafter\n');
    // The task is not started again, and no process of it is left.
    expect(await rawExec.find(startOf({}, { before: task.handle }))).toBeUndefined();
  });

  test('reports the exit status of a task that ended while neither agent nor supervisor was running', async () => {
    const task = await start(rawExec, shell('echo > ready; while [ ! -e go ]; do sleep 0.02; done; exit 6'));
    await written('ready');
    const supervisor = supervisorPid();
    process.kill(supervisor, 'SIGSTOP');
    writeFileSync(join(directory, 'task', 'go'), 'go');
    while (!readFileSync(join(recordsDirectory(join(directory, 'task')), 'exit'), 'utf8').includes('ended'))
      await pause();
    process.kill(supervisor, 'SIGKILL');
    const again = await rawExec.recover(task.handle, startOf({}));
    expect(await again?.exit).toMatchObject({ exitCode: 6 });
  });

  test('is started only once if several callers without a record request it', async () => {
    const config = shell('echo run; while [ ! -e go ]; do sleep 0.02; done; exit 2');
    const unknown = { before: {} };
    const [first, second] = await Promise.all([start(rawExec, config, unknown), start(rawExec, config, unknown)]);
    expect(second.handle).toEqual(first.handle);
    expect((await rawExec.find(startOf({}, unknown)))?.handle).toEqual(first.handle);
    writeFileSync(join(directory, 'task', 'go'), 'go');
    await Promise.all([first.exit, second.exit]);
    const third = await start(rawExec, config, unknown);
    expect(await third.exit).toMatchObject({ exitCode: 2 });
    expect(log('stdout')).toBe('run\n');
    await (await start(rawExec, config, { before: first.handle })).exit;
    expect(log('stdout')).toBe('run\nrun\n');
  });

  testOnLinux.each([1, 15, 34, 50, 64])('reports the end by signal %d', async (signal) => {
    const task = await start(rawExec, shell(`kill -${signal} $$`));
    expect(await task.exit).toMatchObject({ exitCode: 128 + signal, signal });
  });

  test('has exactly the given environment variables', async () => {
    const env = { 'a.b': '1 2', UID: '7', "it's": 'a \'b\' \\ "$c" ${d}\n#', EMPTY: '' };
    await (await start(rawExec, { command: '/usr/bin/env', args: ['-0'] }, { env })).exit;
    const variables = log('stdout').split('\0').slice(0, -1).toSorted();
    expect(variables).toEqual(
      Object.entries(env)
        .map(([name, value]) => `${name}=${value}`)
        .toSorted(),
    );
  });

  test('is ended when the directory of a deleted allocation is cleared', async () => {
    const task = await start(rawExec, shell('exec sleep 100'));
    await rawExec.clear(join(directory, 'task'));
    expect(await task.exit).toMatchObject({ signal: 2 });
  });

  test('limits the size of the logs', async () => {
    const task = await start(rawExec, shell('head -c 2621440 /dev/zero | tr "\\0" x; echo end'));
    await task.exit;
    expect(existsSync(join(directory, 'logs', 'main.stdout.0'))).toBe(false);
    expect(log('stdout', 1)).toHaveLength(1_048_576);
    expect(log('stdout', 2).slice(-4)).toBe('end\n');
  });

  test.each<[object, string]>([
    [{ command: '/does/not/exist' }, 'failed to start /does/not/exist: spawn /does/not/exist ENOENT'],
    [{}, 'raw_exec: config.command must be a string, got nothing'],
    [{ command: 'ls', args: 'x' }, 'raw_exec: config.args must be a list of strings, got "x"'],
    [{ command: 'ls', args: [1n, {}] }, 'raw_exec: config.args must be a list of strings, got [1,{}]'],
    [{ command: 'ls', image: 'x' }, 'raw_exec: config.image is unknown; valid settings: command, args, work_dir, '],
    [{ command: 'ls', work_dir: 'local' }, 'raw_exec: config.work_dir must be an absolute path, got "local"'],
    [
      { command: '/bin/ls', work_dir: '/does/not/exist' },
      "failed to start /bin/ls: ENOENT: no such file or directory, access '/does",
    ],
    [{ command: 'ls', oom_score_adj: -1 }, 'raw_exec: config.oom_score_adj must be an integer from 0 to 1000, got -1'],
  ])('%j: %s', async (config, message) => {
    await expect(start(rawExec, config)).rejects.toThrow(message);
  });

  test('accepts numbers and booleans as strings', async () => {
    const task = await start(rawExec, { command: 'echo', args: ['-p', 8080, 2n ** 64n, true, null, 1e-7, 'end'] });
    await task.exit;
    expect(log('stdout')).toBe('-p 8080 18446744073709551616 true  0.0000001 end\n');
  });

  test('starts in the configured directory without denied variables', async () => {
    const config = { ...shell('pwd; echo "$GREETING$NOMAD_TASK_NAME"'), work_dir: '/', denied_envvars: ['GREET*'] };
    await (await start(rawExec, config)).exit;
    expect(log('stdout')).toBe('/\nmain\n');
  });

  testOnLinux('runs with the configured OOM score', async () => {
    const own = readFileSync('/proc/self/oom_score_adj', 'utf8');
    const task = await start(rawExec, {
      ...shell('cat /proc/self/oom_score_adj; while [ ! -e go ]; do sleep 0.02; done'),
      oom_score_adj: 900,
    });
    expect(readFileSync(`/proc/${supervisorPid()}/oom_score_adj`, 'utf8')).toBe(own);
    writeFileSync(join(directory, 'task', 'go'), 'go');
    await task.exit;
    expect(log('stdout')).toBe('900\n');
  });

  test('ignores cgroup settings and adds a note', async () => {
    const config = { ...shell('true'), cgroup_v2_override: 'a.slice', cgroup_v1_override: [{ pids: 'a' }] };
    const task = await start(rawExec, config);
    expect(task.notes).toEqual([
      'Started without cgroup_v2_override: not supported',
      'Started without cgroup_v1_override: not supported',
    ]);
    expect(await task.exit).toMatchObject({ exitCode: 0 });
  });

  test('accepts the user of the agent by name', async () => {
    const task = await start(rawExec, shell('true'), { user: userInfo().username });
    expect(await task.exit).toMatchObject({ exitCode: 0 });
  });

  test('is available only if enabled', async () => {
    expect(await rawExec.fingerprint()).toMatchObject({ detected: true, healthy: true });
    const off = new RawExecDriver({ enabled: false }, { clock });
    expect(await off.fingerprint()).toEqual({
      attributes: {},
      detected: false,
      healthy: false,
      healthDescription: 'disabled',
    });
  });
});

describe.each(['process', 'thread'])('node, in a %s', (isolation) => {
  const module = (name: string, text: string): string => {
    const file = join(directory, `${name}.mjs`);
    writeFileSync(file, text);
    return file;
  };
  const run = (text: string, config: object = {}, changes: Partial<TaskStart> = {}) =>
    start(node, { module: module('main', text), isolation, ...config }, changes);

  test('calls the default function and ends when it returns', async () => {
    const task = await run(
      'export default async ({ args, env, allocation }) => console.log(args.join(), env.GREETING, allocation.task, allocation.index)',
      { args: ['a', 8080, true] },
    );
    expect(await task.exit).toEqual({ exitCode: 0, signal: 0, oomKilled: false, reason: '' });
    expect(log('stdout')).toBe('a,8080,true hello main 3\n');
  });

  test('aborts the signal of the module when the task is stopped', async () => {
    const ready = JSON.stringify(join(directory, 'task', 'ready'));
    const task = await run(`import { writeFileSync } from 'node:fs';
      export default ({ signal }) => new Promise((resolve) => {
        const timer = setInterval(() => undefined, 1000);
        signal.addEventListener('abort', () => { clearInterval(timer); console.log('bye'); resolve(); });
        writeFileSync(${ready}, 'x');
      });`);
    await written('ready');
    await task.stop({ signal: '', timeoutMs: 120_000 });
    expect(await task.exit).toMatchObject({ exitCode: 0 });
    expect(log('stdout')).toBe('bye\n');
  });

  test('exits with code 1 after an exception and logs it to stderr', async () => {
    const task = await run('export default (_) => { throw new Error("out of luck") }');
    expect(await task.exit).toMatchObject({ exitCode: 1 });
    expect(log('stderr')).toContain('out of luck');
  });

  test('runs a script without a default function until it has nothing left to do', async () => {
    const task = await run('setTimeout(() => console.log("later"), 20)');
    expect(await task.exit).toMatchObject({ exitCode: 0 });
    expect(log('stdout')).toBe('later\n');
  });

  test('kills a task whose event loop is blocked', async () => {
    const task = await run('export default (_) => { for (;;); }', { heartbeat: '300ms' });
    expect(await task.exit).toMatchObject({
      reason: expect.stringContaining('no heartbeat for 300 ms: raise config.heartbeat'),
    });
  });

  test.each(['720h', '9600h'])('does not kill a task with a heartbeat of %s at once', async (heartbeat) => {
    const task = await run('export default (_) => new Promise((resolve) => setTimeout(resolve, 100))', { heartbeat });
    expect(await task.exit).toMatchObject({ exitCode: 0, reason: '' });
  });

  test('ends a task that exceeds its memory limit', async () => {
    const text = 'const all = []; export default (_) => { for (;;) all.push(new Array(1e5).fill(Math.random())); }';
    const task = await run(text, {}, { resources: { ...RESOURCES, memoryMb: 20 } });
    expect((await task.exit).exitCode).not.toBe(0);
  });

  test('logs a missing module to stderr', async () => {
    const task = await start(node, { module: join(directory, 'none.mjs'), isolation });
    expect(await task.exit).toMatchObject({ exitCode: 1 });
    expect(log('stderr')).toContain('none.mjs');
  });
});

test.each<[object, string]>([
  [{}, 'node: config.module must be a string, got nothing'],
  [{ module: 'x', isolation: 'vm' }, 'node: config.isolation must be process or thread or sandbox, got "vm"'],
  [{ module: 'x', heartbeat: 'soon' }, 'node: config.heartbeat must be a duration of at least 100ms, got "soon"'],
  [{ module: 'x', heartbeat: '1ms' }, 'node: config.heartbeat must be a duration of at least 100ms, got "1ms"'],
  [{ module: 'x', isolation: true }, 'node: config.isolation must be process or thread or sandbox, got "true"'],
])('node %j: %s', async (config, message) => {
  await expect(start(node, config)).rejects.toThrow(message);
});

test('the node driver forwards all signals to processes, but only terminating ones to threads', async () => {
  const ready = JSON.stringify(join(directory, 'task', 'ready'));
  const file = join(directory, 'listens.mjs');
  writeFileSync(
    file,
    `import { writeFileSync } from 'node:fs';
     process.on('SIGHUP', () => { console.log('hup'); process.exit(5); });
     export default ({ signal }) => new Promise((resolve) => {
       const timer = setInterval(() => undefined, 1000);
       signal.addEventListener('abort', () => { clearInterval(timer); resolve(); });
       writeFileSync(${ready}, 'x');
     });`,
  );
  const process = await start(node, { module: file });
  await written('ready');
  await process.signal('SIGHUP');
  expect(await process.exit).toMatchObject({ exitCode: 5 });
  expect(log('stdout')).toBe('hup\n');

  rmSync(join(directory, 'task', 'ready'));
  const thread = await start(node, { module: file, isolation: 'thread' });
  await written('ready');
  await expect(thread.signal('SIGHUP')).rejects.toMatchObject({
    code: 'DRIVER_SIGNAL_INVALID',
    message: 'a task in a thread cannot be sent "SIGHUP", only SIGINT, SIGTERM, SIGQUIT, SIGKILL',
  });
  await thread.signal('SIGTERM');
  expect(await thread.exit).toMatchObject({ exitCode: 0 });
});

test.each(DRIVER_CONFORMANCE)('node: $title', ({ run }) => {
  const module = join(directory, 'module.mjs');
  writeFileSync(
    module,
    `export default ({ args: [what], signal }) => {
       if (what === 'wait') return new Promise((resolve) => signal.addEventListener('abort', resolve));
       console.log('hello');
       if (what === 'fail') process.exit(3);
     };`,
  );
  return run({
    create: () => node,
    folder: directory,
    tasks: {
      waiting: { module, args: ['wait'] },
      ending: { module, args: ['end'] },
      invalid: { module, isolation: 'none' },
      failing: { module, args: ['fail'] },
    },
    isDurable: true,
  });
});

test('a thread cannot be recovered because it ended with its agent', async () => {
  expect(await node.recover({}, startOf({}))).toBeUndefined();
});
