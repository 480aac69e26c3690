import { afterEach, describe, expect, test } from '@jest/globals';
import { noMetrics, SystemClock, SystemRandom } from '@steppe/runtime';
import { isAlive } from '@steppe/runtime/internal';
import { createTempDirectory, eventually, RecordingLogger, SimClock } from '@steppe/testing';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { TaskDriver } from '../drivers/task-driver.js';
import { RawExecDriver } from '../drivers/raw-exec-driver.js';
import type { ClientRuntimeOptions } from '../options.js';
import { ALLOC_ID, exampleAlloc, exampleTask } from '../testing/example-alloc.js';
import { FakeAllocLink } from '../testing/fake-alloc-link.js';
import { FakeServerLink } from '../testing/fake-server-link.js';
import { FakeTaskDriver } from '../testing/fake-task-driver.js';
import { FixedRandom } from '../testing/fixed-random.js';
import { ClientRuntimeImpl } from './client-runtime-impl.js';

const NODE = {
  datacenter: 'dc1',
  name: 'n1',
  nodeClass: '',
  nodePool: 'default',
  meta: {},
  reserved: { cpuShares: 0, memoryMb: 0, diskMb: 0, ports: '' },
  minDynamicPort: 20_000,
  maxDynamicPort: 32_000,
  httpAddress: '10.0.0.1:4646',
  tlsEnabled: false,
};

const cleanups: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const clean of cleanups.splice(0).toReversed()) await clean();
});

interface Setup extends Partial<ClientRuntimeOptions> {
  readonly clock: SimClock | SystemClock;
  readonly allocLink: FakeAllocLink;
  readonly drivers: readonly TaskDriver[];
}

async function startClient({ clock, allocLink, drivers, ...options }: Setup) {
  const link = new FakeServerLink({ clock });
  const logger = new RecordingLogger();
  const client = new ClientRuntimeImpl(
    { node: NODE, seeds: () => ['10.0.0.1:4647'], environment: { PATH: process.env['PATH'] }, ...options },
    {
      link,
      allocLink,
      drivers,
      fingerprinters: [],
      resolve: (host) => Promise.resolve(host),
      clock,
      random: clock instanceof SimClock ? new FixedRandom(0.5) : new SystemRandom(),
      logger,
      metrics: noMetrics,
    },
  );
  await client.start({ signal: new AbortController().signal });
  cleanups.push(() => client.stop());
  return { client, link, logger };
}

describe('a node in virtual time', () => {
  const create = async (options: Partial<ClientRuntimeOptions> = {}) => {
    const clock = new SimClock();
    const allocLink = new FakeAllocLink({ clock });
    const driver = new FakeTaskDriver({ clock });
    const started = await startClient({
      clock,
      allocLink,
      drivers: [driver],
      allocFolder: createTempDirectory(),
      ...options,
    });
    return { ...started, allocLink, clock, driver };
  };

  test('registers with its drivers before it fetches or reports allocations', async () => {
    const clock = new SimClock();
    const allocLink = new FakeAllocLink({ clock });
    const { client, link } = await startClient({ clock, allocLink, drivers: [new FakeTaskDriver({ clock })] });
    link.onCall = () => {
      throw new Error('connection refused');
    };
    await clock.advance(0);
    expect([link.calls.length, allocLink.calls]).toEqual([1, []]);
    link.onCall = () => undefined;
    await clock.advance(30_000);
    expect(allocLink.calls).toEqual(['list 0@1500', 'list 1@1500']);
    expect(link.registrations[0]?.registration).toMatchObject({
      attributes: { 'driver.fake': '1' },
      drivers: { fake: { detected: true, healthy: true } },
    });
    expect(client.stats()['num_allocations']).toBe('0');
    await client.stop();
    expect(clock.pending).toBe(0);
  });

  test.each([
    [true, 25_000],
    [false, 0],
  ])('with devMode %j, may take %i ms longer to stop while tasks run', async (devMode, more) => {
    const { allocLink, client, clock, driver } = await create({ devMode, stateFolder: createTempDirectory() });
    const before = client.stopTimeoutMs;
    const tasks = [exampleTask('main', { killTimeoutMs: 20_000 }), exampleTask('side', { killTimeoutMs: 5_000 })];
    allocLink.put(exampleAlloc({ tasks }));
    await eventually(async () => {
      await clock.advance(200);
      expect(driver.history).toHaveLength(2);
    });
    expect(client.stopTimeoutMs - before).toBe(more);
  });

  test('tells tasks the name of the cgroup that contains those of all tasks', async () => {
    const { allocLink, clock, driver } = await create({ cgroupParent: '/batch.slice' });
    allocLink.put(exampleAlloc());
    await eventually(async () => {
      await clock.advance(200);
      expect(driver.tasks.get('main')?.start.env).toMatchObject({ NOMAD_PARENT_CGROUP: 'batch.slice' });
    });
  });

  test('reports all allocations again after missed heartbeats', async () => {
    const { allocLink, clock, driver, link } = await create({ devMode: true });
    allocLink.put(exampleAlloc());
    // Allocation directories are created on a real disk.
    await eventually(async () => {
      await clock.advance(200);
      expect(driver.history).toHaveLength(1);
      expect(allocLink.reports.at(-1)?.clientStatus).toBe('running');
    });
    await clock.advance(60_000);
    const told = allocLink.reports.length;
    link.onCall = ({ method }) => {
      if (method !== 'ping') throw new Error('connection reset');
    };
    await clock.advance(40_000);
    link.onCall = () => undefined;
    await clock.advance(20_000);
    expect(allocLink.reports.slice(told).map(({ clientStatus }) => clientStatus)).toEqual(['running']);
    expect(allocLink.calls.filter((call) => call.startsWith('list 0'))).toHaveLength(2);
  });

  test('reports all allocations again if the servers say that a heartbeat was late', async () => {
    const { allocLink, clock, driver, link } = await create({ devMode: true });
    link.reply = { ...link.reply, status: 'ready' };
    allocLink.put(exampleAlloc());
    await eventually(async () => {
      await clock.advance(200);
      expect(driver.history).toHaveLength(1);
      expect(allocLink.reports.at(-1)?.clientStatus).toBe('running');
    });
    await clock.advance(60_000);
    const told = allocLink.reports.length;
    link.reply = { ...link.reply, status: 'initializing' };
    await clock.advance(60_000);
    expect(allocLink.reports.slice(told).map(({ clientStatus }) => clientStatus)).toEqual(['running']);
  });

  test('reports all allocations again after the servers had forgotten it', async () => {
    const { allocLink, clock, link } = await create({ devMode: true });
    allocLink.put(exampleAlloc());
    await eventually(async () => {
      await clock.advance(200);
      expect(allocLink.reports.at(-1)?.clientStatus).toBe('running');
    });
    await clock.advance(5_000);
    const told = allocLink.reports.length;
    link.onCall = ({ method }) => {
      if (method === 'updateStatus') throw new Error('node not found');
    };
    await clock.advance(10_000);
    link.onCall = () => undefined;
    await clock.advance(15_000);
    expect(link.registrations.length).toBeGreaterThan(1);
    expect(allocLink.reports.slice(told).every(({ clientStatus }) => clientStatus === 'running')).toBe(true);
    expect(allocLink.reports.length).toBeGreaterThan(told);
  });
});

describe('a node with real processes', () => {
  const clock = new SystemClock();
  // The programs run compiled, as in an installation.
  const program = fileURLToPath(new URL('../../dist/drivers/supervisor/task-supervisor.js', import.meta.url));
  const drivers = () => [new RawExecDriver({ enabled: true }, { clock, program })];
  const shell = (script: string) =>
    exampleTask('main', { driver: 'raw_exec', config: { command: 'sh', args: ['-c', script] } });
  const statusOf = (link: FakeAllocLink): string | undefined => link.reports.at(-1)?.clientStatus;

  async function logOf(client: ClientRuntimeImpl): Promise<string> {
    const parts: Buffer[] = [];
    for await (const { data } of client.files(ALLOC_ID).logs({ task: 'main', type: 'stdout' })) parts.push(data);
    return Buffer.concat(parts).toString();
  }

  test('keeps a program running during an agent restart, without losing output or exit code', async () => {
    const allocLink = new FakeAllocLink({ clock });
    const stateDirectory = createTempDirectory();
    const go = join(stateDirectory, 'go');
    const script = `echo one of $NOMAD_JOB_ID in \${node.datacenter}; while [ ! -e ${go} ]; do sleep 0.05; done; echo two; exit 7`;
    allocLink.put(
      exampleAlloc({
        tasks: [shell(script)],
        group: { restartPolicy: { attempts: 0, intervalMs: 0, delayMs: 0, mode: 'fail', renderTemplates: false } },
      }),
    );
    const first = await startClient({ clock, allocLink, drivers: drivers(), stateFolder: stateDirectory });
    await eventually(async () => {
      expect(statusOf(allocLink)).toBe('running');
      expect(await logOf(first.client)).toBe('one of shop in dc1\n');
    });
    expect((await first.client.usage(ALLOC_ID)).tasks['main']?.memoryBytes).toBeGreaterThan(0);
    await first.client.stop();

    const second = await startClient({ clock, allocLink, drivers: drivers(), stateFolder: stateDirectory });
    expect(second.client.allocations()).toMatchObject([{ id: ALLOC_ID, clientStatus: 'running' }]);
    await eventually(() => expect(allocLink.calls.filter((call) => call.startsWith('pull'))).toHaveLength(2));
    writeFileSync(go, '');
    await eventually(() => expect(statusOf(allocLink)).toBe('failed'));
    const events = allocLink.reports.at(-1)?.taskStates['main']?.events ?? [];
    expect(events.map(({ displayMessage }) => displayMessage)).toContain('Exit Code: 7');
    expect(events.map(({ type }) => type)).not.toContain('Failed Restoring Task');
    expect(await logOf(second.client)).toBe('one of shop in dc1\ntwo\n');

    allocLink.remove(ALLOC_ID);
    await eventually(() => expect(existsSync(join(stateDirectory, 'alloc', ALLOC_ID))).toBe(false));
  });

  const truncated = (record: string): string => record.slice(0, 100);
  /** Restores the record of an agent that was killed while starting the task. */
  const beforeStart = (record: string): string => {
    const { tasks, ...rest } = JSON.parse(record) as { tasks: { main: { state: object } } };
    const state = { ...tasks.main.state, state: 'pending', startedAtMs: 0, events: [] };
    return JSON.stringify({ ...rest, tasks: { main: { state } } });
  };
  test.each([
    ['is older than the task', beforeStart],
    ['is truncated', truncated],
  ])('keeps a program running whose record %s, without starting it again', async (_, damage) => {
    const allocLink = new FakeAllocLink({ clock });
    const stateDirectory = createTempDirectory();
    const go = join(stateDirectory, 'go');
    allocLink.put(
      exampleAlloc({ type: 'batch', tasks: [shell(`echo run; while [ ! -e ${go} ]; do sleep 0.05; done`)] }),
    );
    const first = await startClient({ clock, allocLink, drivers: drivers(), stateFolder: stateDirectory });
    await eventually(async () => expect(await logOf(first.client)).toBe('run\n'));
    await first.client.stop();
    const file = join(stateDirectory, 'allocs', `${ALLOC_ID}.json`);
    writeFileSync(file, damage(readFileSync(file, 'utf8')));

    const second = await startClient({ clock, allocLink, drivers: drivers(), stateFolder: stateDirectory });
    await eventually(() => expect(second.client.allocations()).toMatchObject([{ clientStatus: 'running' }]));
    writeFileSync(go, '');
    await eventually(() => expect(statusOf(allocLink)).toBe('complete'));
    expect(await logOf(second.client)).toBe('run\n');
  });

  test('ends a program without a record that the servers no longer want', async () => {
    const allocLink = new FakeAllocLink({ clock });
    const stateDirectory = createTempDirectory();
    allocLink.put(exampleAlloc({ tasks: [shell('echo $$; exec sleep 600')] }));
    const first = await startClient({ clock, allocLink, drivers: drivers(), stateFolder: stateDirectory });
    const pid = await eventually(async () => {
      const text = await logOf(first.client);
      expect(text).toMatch(/^\d+\n$/);
      return Number(text);
    });
    await first.client.stop();
    rmSync(join(stateDirectory, 'allocs'), { recursive: true });
    allocLink.remove(ALLOC_ID);
    await startClient({ clock, allocLink, drivers: drivers(), stateFolder: stateDirectory });
    await eventually(() => expect(existsSync(join(stateDirectory, 'alloc', ALLOC_ID))).toBe(false));
    expect(isAlive(pid)).toBe(false);
  });

  test('ends its tasks and removes its directory when it is a development agent', async () => {
    const allocLink = new FakeAllocLink({ clock });
    allocLink.put(exampleAlloc({ tasks: [shell('echo $$; exec sleep 600')] }));
    const { client } = await startClient({ clock, allocLink, drivers: drivers(), devMode: true });
    const pid = await eventually(async () => {
      const text = await logOf(client);
      expect(text).toMatch(/^\d+\n$/);
      return Number(text);
    });
    const { isFolder } = await client.files(ALLOC_ID).stat('main/local');
    expect(isFolder).toBe(true);
    await client.stop();
    expect(() => process.kill(pid, 0)).toThrow('ESRCH');
    expect(existsSync(join(tmpdir(), `steppe-${client.nodeId.slice(0, 8)}`))).toBe(false);
  });
});
