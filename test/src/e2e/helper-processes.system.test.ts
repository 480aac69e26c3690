import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { TaskCgroups } from '@steppe/client';
import { eventually, listProcesses, MockServer, Program, RecordingLogger, skipUnless } from '@steppe/testing';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { steppePath } from '../kit/programs.js';
import { getJson, request } from '../kit/requests.js';
import { startSingleNode } from '../kit/single-node.js';

const canIsolate = new TaskCgroups({}, { logger: new RecordingLogger() }).problem === undefined;

skipUnless(
  describe,
  canIsolate,
  'needs root and cgroups',
)('the processes of a node', () => {
  const cluster = new Cluster();
  const node = cluster.add();
  let ofServiceManager: Record<string, string>;
  let allocId = '';
  const TASKS = ['plain', 'isolated', 'module'];

  const start = () =>
    startSingleNode(
      node,
      'plugin "raw_exec" { config { enabled = true } } client { options { "env.allowlist" = "*" } }',
      {
        ...ofServiceManager,
        LISTEN_ADDR: 'kept',
        PATH: `${join(cluster.directory, 'bin')}:${process.env['PATH']}`,
      },
    );

  async function submit(ID: string, tasks: readonly object[]): Promise<string> {
    const Tasks = tasks.map((task) => ({ Resources: { CPU: 1, MemoryMB: 128 }, ...task }));
    await request(`${node.url}/v1/jobs`, { method: 'PUT', body: { Job: { ID, TaskGroups: [{ Name: 'g', Tasks }] } } });
    return eventually(async () => {
      const [alloc] = await getJson<{ ID: string }[]>(`${node.url}/v1/job/${ID}/allocations`);
      if (alloc === undefined) throw new Error('not placed');
      return alloc.ID;
    });
  }

  const exec = (task: string, ...command: readonly string[]): Program =>
    new Program(steppePath, [
      'alloc',
      'exec',
      `-address=${node.url}`,
      '-i=false',
      `-task=${task}`,
      allocId,
      ...command,
    ]);

  async function environmentIn(task: string): Promise<string> {
    const program = exec(task, 'env');
    await program.exit;
    expect(program.stdout).toContain(`NOMAD_TASK_NAME=${task}`);
    return program.stdout;
  }

  /** The lines of `ps` that contain a text. */
  const linesWith = (text: string): readonly string[] =>
    listProcesses()
      .map(({ args }) => args.join(' ').trim())
      .filter((line) => line.includes(text))
      .toSorted();

  beforeAll(async () => {
    const inside = (name: string): string => join(cluster.directory, name);
    ofServiceManager = {
      NOTIFY_SOCKET: inside('notify'),
      CREDENTIALS_DIRECTORY: inside('credentials'),
      INVOCATION_ID: '1',
      JOURNAL_STREAM: '1:1',
      LISTEN_FDS: '0',
      WATCHDOG_USEC: '1',
    };
    mkdirSync(inside('bin'));
    const notify = `#!/bin/sh\necho "$NOTIFY_SOCKET $1" >>${inside('notified')}`;
    writeFileSync(inside('bin/systemd-notify'), notify, { mode: 0o755 });
    writeFileSync(inside('module.mjs'), 'setInterval(() => {}, 1000)');
    await start();
    const common = { Config: { command: '/bin/sleep', args: ['600'] }, Identity: { Env: true } };
    allocId = await submit('shop', [
      { ...common, Name: 'plain', Driver: 'raw_exec' },
      { ...common, Name: 'isolated', Driver: 'exec' },
      { ...common, Name: 'module', Driver: 'node', Config: { module: inside('module.mjs') } },
    ]);
    await eventually(async () => {
      const { TaskStates } = await getJson<{ TaskStates: object }>(`${node.url}/v1/allocation/${allocId}`);
      expect(TaskStates).toMatchObject(Object.fromEntries(TASKS.map((task) => [task, { State: 'running' }])));
    });
  });

  afterAll(async () => {
    try {
      await request(`${node.url}/v1/job/shop`, { method: 'DELETE' });
      await eventually(() => expect(linesWith(` ${allocId.slice(0, 8)}`)).toEqual([]));
    } finally {
      await cluster.stop('SIGTERM');
    }
  });

  test('each helper of a task has one short line', async () => {
    const id = allocId.slice(0, 8);
    const shell = '/bin/sh -c eval "$STEPPE_SH"';
    await eventually(() =>
      expect(linesWith(id)).toEqual([
        `${shell} steppe-exec isolated ${id}`,
        `${shell} steppe-init isolated ${id}`,
        ...TASKS.toSorted().map((task) => `${shell} steppe-task ${task} ${id}`),
        `steppe-node module ${id}`,
      ]),
    );
    expect(linesWith(`steppe-task-supervisor ${cluster.directory}`)).toHaveLength(1);
  });

  test('so has a download', async () => {
    // It never answers, so that the download stays.
    const stalling = await MockServer.start(undefined, { host: node.host });
    const Artifacts = [{ GetterSource: `${stalling.url}/file` }];
    const id = await submit('slow', [{ Name: 'main', Driver: 'raw_exec', Config: { command: 'true' }, Artifacts }]);
    const short = id.slice(0, 8);
    await eventually(() => expect(linesWith(short)).toEqual([`steppe-download main ${short}`]));
    await request(`${node.url}/v1/job/slow`, { method: 'DELETE' });
  });

  test("only the agent's notifications get the variables of its service manager", async () => {
    const names = new RegExp(`^(${Object.keys(ofServiceManager).join('|')}|STEPPE_SH\\w*)=`, 'm');
    const ofTasks = await eventually(() => {
      const found = listProcesses().filter(({ environment }) => environment.includes(`NOMAD_ALLOC_ID=${allocId}`));
      expect(found).toHaveLength(TASKS.length);
      return found.map(({ environment }) => environment.join('\n'));
    });
    for (const environment of [...ofTasks, ...(await Promise.all(TASKS.map(environmentIn)))]) {
      expect(environment).not.toMatch(names);
      expect(environment).toContain('LISTEN_ADDR=kept');
    }
    await eventually(() =>
      expect(readFileSync(join(cluster.directory, 'notified'), 'utf8')).toContain(
        `${join(cluster.directory, 'notify')} READY=1`,
      ),
    );
  });

  test('commands get the token of their task after a restart of the agent', async () => {
    await node.stop('SIGTERM');
    await start();
    for (const task of TASKS) {
      await eventually(async () => expect(await environmentIn(task)).toMatch(/^NOMAD_TOKEN=ey/m));
    }
    const { TaskStates } = await getJson<{ TaskStates: object }>(`${node.url}/v1/allocation/${allocId}`);
    expect(TaskStates).toMatchObject(Object.fromEntries(TASKS.map((task) => [task, { Restarts: 0 }])));
  });
});
