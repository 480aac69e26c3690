import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import type { TaskStart } from '@steppe/client';
import { recordsDirectory } from '@steppe/client/files';
import { findGapsOf } from '@steppe/client/internal';
import { SystemClock } from '@steppe/runtime';
import { createTempDirectory, eventually, RecordingLogger, SimClock } from '@steppe/testing';
import { mkdirSync, readFileSync, rmSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ContainerDriver } from './container-driver.js';
import { dockerDriver } from './docker-driver.js';
import { podmanDriver } from './podman/podman-driver.js';
import { exampleTask } from './testing/example-task.js';
import { FakeEngine } from './testing/fake-engine.js';

let directory = '';
let engine = new FakeEngine();
let drivers: ContainerDriver[] = [];
beforeEach(async () => {
  directory = createTempDirectory();
  engine = await new FakeEngine().start();
});
afterEach(async () => {
  for (const driver of drivers.splice(0)) driver.close();
  await engine.stop();
});

/** A driver as a newly started agent has it. */
function newDriver(config: object = {}, clock: SystemClock | SimClock = new SystemClock()): ContainerDriver {
  const settings = {
    config: { endpoint: engine.endpoint, gc: { image: false }, shared_images: ['*'], ...config },
    environment: {},
  };
  const driver = dockerDriver(settings, { clock, logger: new RecordingLogger() });
  drivers = [...drivers, driver];
  return driver;
}

const task = (config: object = {}, changes: Partial<TaskStart> = {}) => exampleTask(directory, config, changes);
const count = (call: string): number => engine.names.filter((name) => name.startsWith(call)).length;
const output = (stream = 'stdout'): string =>
  readFileSync(join(directory, '5e8a1f2c-0000-4000-8000-000000000001/alloc/logs', `main.${stream}.0`), 'utf8');

test('the last lines of a container are kept even if the engine ends its stream before them', async () => {
  const started = await newDriver().start(task());
  engine.print('container1', 'stdout', 'first\n');
  await eventually(() => expect(output()).toBe('first\n'));
  engine.end('container1', 0);
  engine.print('container1', 'stdout', 'last\n', '2026-12-18T05:00:01Z');
  await started.exit;
  expect(output()).toBe('first\nlast\n');
});

describe('a container after a restart of the agent', () => {
  test('is found, and reports its real end', async () => {
    const started = await newDriver().start(task());
    await started.detach();
    const found = await newDriver().recover(started.handle, task());
    engine.end('container1', 3);
    await expect(found?.exit).resolves.toMatchObject({
      exitCode: 3,
      reason: 'Docker container exited with non-zero exit code: 3',
    });
    expect(engine.containers.size).toBe(0);
    expect(count('POST /containers/create')).toBe(1);
  });

  test('may have ended meanwhile', async () => {
    const started = await newDriver().start(task());
    await started.detach();
    engine.print('container1', 'stdout', 'last words\n');
    engine.end('container1', 0);
    const found = await newDriver().recover(started.handle, task());
    await expect(found?.exit).resolves.toMatchObject({ exitCode: 0, reason: '' });
    expect(output()).toBe('last words\n');
  });

  test('repeats only the latest part of its output, even if it has never complained', async () => {
    const started = await newDriver().start(task());
    engine.print('container1', 'stdout', 'one\n', '2026-12-18T05:00:07Z');
    await eventually(() => expect(output()).toBe('one\n'));
    await started.detach();
    const found = await newDriver().recover(started.handle, task());
    engine.print('container1', 'stderr', 'problem\n', '2026-12-18T05:00:08Z');
    engine.end('container1', 0);
    await found?.exit;
    expect([output(), output('stderr')]).toEqual(['one\n', 'problem\n']);
    const since = engine.names.flatMap((call) => /\/logs\?.*since=(\d+)/.exec(call)?.[1] ?? []);
    expect(since.slice(0, 2)).toEqual(['0', `${Date.UTC(2026, 11, 18, 5, 0, 6) / 1_000}`]);
  });

  test('may have been removed meanwhile', async () => {
    const started = await newDriver().start(task());
    await started.detach();
    engine.containers.clear();
    await expect(newDriver().recover(started.handle, task())).resolves.toBeUndefined();
  });

  test('is not started again if the agent was killed before it could record it', async () => {
    const first = await newDriver().start(task());
    const second = await newDriver().start(task({}, { before: {} }));
    expect(second.handle).toMatchObject({ containerId: 'container1' });
    expect(count('POST /containers/create')).toBe(1);
    for (const started of [first, second]) await started.detach();
  });

  test('is not started again if the agent was killed before it could report its end', async () => {
    const first = await newDriver().start(task());
    engine.end('container1', 5);
    await first.exit;
    const found = await newDriver().recover(first.handle, task());
    await expect(found?.exit).resolves.toMatchObject({ exitCode: 5 });
    // The next run is a new one.
    const next = await newDriver().start(task({}, { before: first.handle }));
    expect(next.handle).toMatchObject({ containerId: 'container2' });
    await next.detach();
  });

  test('is ended if its allocation should no longer run', async () => {
    const driver = newDriver();
    const started = await driver.start(task());
    await newDriver().clear(task().taskFolder);
    await expect(started.exit).resolves.toMatchObject({ exitCode: 137 });
  });
});

test('a container stays until its end has been recorded or can no longer be', async () => {
  const driver = newDriver();
  const started = await driver.start(task());
  const { taskFolder } = task();
  for (const path of [taskFolder, recordsDirectory(taskFolder)]) rmSync(path, { recursive: true });
  engine.end('container1', 4);
  await expect(started.exit).resolves.toMatchObject({ exitCode: 4 });
  expect(engine.containers.size).toBe(1);
  await driver.fingerprint({ id: 'n1' });
  await eventually(() => expect(engine.containers.size).toBe(0));
});

describe('while the engine is away', () => {
  test('containers keep running, and their output is complete afterwards', async () => {
    const started = await newDriver().start(task());
    engine.print('container1', 'stdout', 'one\n', '2026-12-18T05:00:01Z');
    await eventually(() => expect(output()).toBe('one\n'));
    engine.disconnect();
    engine.print('container1', 'stdout', 'two\n', '2026-12-18T05:00:02Z');
    await eventually(() => expect(output()).toBe('one\ntwo\n'));
    await eventually(() => expect(count('POST /containers/container1/wait')).toBe(2));
    engine.end('container1', 0);
    await expect(started.exit).resolves.toMatchObject({ exitCode: 0 });
  });

  test('the node keeps the driver, but does not offer it', async () => {
    const driver = newDriver();
    await expect(driver.fingerprint()).resolves.toEqual({
      attributes: {
        'driver.docker.version': '4.3.1',
        'driver.docker.os_type': 'linux',
        'driver.docker.runtimes': 'crun,runc',
        'driver.docker.foreign_namespaces.enabled': '0',
        'driver.docker.unconfined.enabled': '0',
        'driver.docker.pids.limit': '4096',
        ...(process.getuid?.() === 0 ? {} : { 'driver.docker.cpuset_management.disabled': '1' }),
      },
      detected: true,
      healthy: true,
      healthDescription: 'Healthy',
    });
    await engine.stop();
    const healthDescription = `Failed to connect to docker daemon: ${engine.endpoint}: the socket does not exist`;
    const away = { attributes: {}, healthy: false, healthDescription };
    await expect(driver.fingerprint()).resolves.toEqual({ ...away, detected: true });
    await expect(newDriver().fingerprint()).resolves.toEqual({ ...away, detected: false });
    await expect(newDriver({ endpoint: 'ftp://x' }).fingerprint()).resolves.toMatchObject({
      healthDescription: expect.stringMatching(/^Failed to initialize docker client: invalid engine endpoint "ftp:/),
    });
  });
});

test('an engine that answers, but is too busy to describe itself, stays healthy', async () => {
  const clock = new SimClock();
  const driver = newDriver({}, clock);
  const before = await driver.fingerprint();
  engine.plan('GET /version', { status: undefined });
  const checked = driver.fingerprint();
  await eventually(() => expect(count('GET /version')).toBe(2));
  await clock.advance(5_000);
  await expect(checked).resolves.toEqual(before);
});

test('tasks that need the same image wait for one pull', async () => {
  engine.plan(
    'GET /images/r.example/app:1/json',
    { status: 404, answer: { message: 'No such image' } },
    { status: 404 },
    { status: 200 },
  );
  const driver = newDriver();
  const reports: string[] = [];
  const report = (text: string) => void reports.push(text);
  const names = ['main', 'other'];
  const tasks = names.map((taskName) => driver.start(task({ image: 'r.example/app:1' }, { taskName, report })));
  for (const started of await Promise.all(tasks)) await started.detach();
  expect(reports).toEqual(['Downloading image', 'Downloading image']);
  expect(count('POST /images/create')).toBe(1);
});

test('a pull ends when no task needs the image any more, but not before', async () => {
  engine.plan('GET /images/r.example/app:1/json', { status: 404, answer: { message: 'No such image' } });
  engine.plan('POST /images/create?fromImage=r.example%2Fapp&tag=1', { status: undefined });
  const driver = newDriver();
  const users = ['main', 'other'].map((taskName) => {
    const stop = new AbortController();
    const started = driver.start(task({ image: 'r.example/app:1' }, { taskName, signal: stop.signal }));
    return { stop, started };
  });
  await eventually(() => expect(count('GET /images/')).toBe(2));
  await eventually(() => expect(count('POST /images/create')).toBe(1));
  const pull = engine.calls.find(({ call }) => call.startsWith('POST /images/create'));
  for (const [index, { stop, started }] of users.entries()) {
    expect([index, pull?.answer.destroyed]).toEqual([index, false]);
    stop.abort(new Error('stopped'));
    await expect(started).rejects.toThrow('stopped');
  }
  await eventually(() => expect(pull?.answer.destroyed).toBe(true));
});

test('a pull that breaks off says so', async () => {
  engine.plan('GET /images/r.example/app:1/json', { status: 404, answer: { message: 'No such image' } });
  engine.plan('POST /images/create?fromImage=r.example%2Fapp&tag=1', { status: undefined });
  const started = newDriver().start(task({ image: 'r.example/app:1' }));
  await eventually(() => expect(count('POST /images/create')).toBe(1));
  const pull = engine.calls.find(({ call }) => call.startsWith('POST /images/create'));
  pull?.answer.write('{"status":"Pulling"}\n', () => pull.answer.destroy());
  await expect(started).rejects.toThrow(
    `Failed to pull \`r.example/app:1\`: the container engine at ${engine.endpoint} closed the connection`,
  );
});

test('an image archive that the task does not have is named', async () => {
  engine.plan('GET /images/local/box:1/json', { status: 404, answer: { message: 'No such image' } });
  await expect(newDriver().start(task({ load: 'box.tar' }))).rejects.toMatchObject({
    code: 'DRIVER_START_REFUSED',
    message: 'cannot load the image: the task has no file "local/box.tar"',
  });
});

test('a huge sparse file is not sent to the engine as an image archive', async () => {
  engine.plan('GET /images/local/box:1/json', { status: 404, answer: { message: 'No such image' } });
  const start = task({ load: 'box.tar' });
  const local = join(start.taskFolder, 'local');
  mkdirSync(local, { recursive: true });
  writeFileSync(join(local, 'box.tar'), '');
  truncateSync(join(local, 'box.tar'), 2 ** 33);
  await expect(newDriver().start(start)).rejects.toThrow('is a sparse file');
});

test.each([
  [{ SecurityOptions: ['name=seccomp,profile=default'] }, []],
  [{ SecurityOptions: ['name=seccomp,profile=unconfined'] }, ['ENGINE_WITHOUT_SECCOMP']],
  [{ OSType: '' }, []],
  [{ MemoryLimit: false }, ['ENGINE_WITHOUT_LIMITS', 'ENGINE_WITHOUT_SECCOMP']],
])('an engine with %j has the isolation gaps %j', async (answer, codes) => {
  engine.plan('GET /info', { status: 200, answer: { OSType: 'linux', ...answer } });
  const driver = newDriver();
  await driver.fingerprint();
  expect((await findGapsOf(driver)).map(({ code }) => code)).toEqual(codes);
});

test('a latest image that only exists here is not used, and the error says how to use it', async () => {
  engine.plan('POST /images/create?fromImage=r.example%2Fapp&tag=latest', {
    status: 500,
    answer: { message: 'no such host' },
  });
  await expect(newDriver().start(task({ image: 'r.example/app' }))).rejects.toMatchObject({
    code: 'IMAGE_UNAVAILABLE',
    message:
      'Failed to pull `r.example/app`: Error response from daemon: no such host; ' +
      'a local image exists, use a tag other than latest',
  });
});

test.each([
  [{ devices: [{ host_path: '/dev/vda' }] }, 'not in allow_devices', { allow_devices: ['/dev/vd*'] }],
  [{ devices: [{ host_path: '/dev/dri/../mem' }] }, 'not in allow_devices', { allow_privileged: true }],
  [{ devices: [{ host_path: '/tmp/link/../../dev/null' }] }, 'not in allow_devices', { allow_privileged: true }],
  [{ security_opt: ['unmask=ALL'] }, 'needs allow_privileged', { allow_privileged: true }],
  [{ logging: [{ config: [{ path: '/etc/passwd' }] }] }, 'volumes are not enabled', { volumes: { enabled: true } }],
  [{ volumes: ['local:/x:O,upperdir=/etc'] }, 'volumes are not enabled', { volumes: { enabled: true } }],
  [{ volumes: ['.:/task'] }, 'volumes are not enabled', { volumes: { enabled: true } }],
])('%j reaches the node, and needs its permission', async (config, problem, plugin) => {
  await expect(newDriver().start(task(config))).rejects.toThrow(problem);
  expect(count('POST /containers/create')).toBe(0);
  await (await newDriver(plugin).start(task(config))).detach();
  expect(count('POST /containers/create')).toBe(1);
});

test.each([{ privileged: true }, { cap_add: ['sys_admin'] }, { volumes: ['/:/host'] }, { ipc_mode: 'host' }])(
  'the podman driver needs permission for %j as well',
  async (config) => {
    const driver = (plugin: object) =>
      podmanDriver(
        { config: { socket_path: engine.endpoint, ...plugin }, environment: {} },
        { clock: new SystemClock(), logger: new RecordingLogger() },
      );
    await expect(driver({}).start(task(config))).rejects.toMatchObject({ code: 'DRIVER_START_REFUSED' });
    await (await driver({ allow_privileged: true, volumes: { enabled: true } }).start(task(config))).detach();
  },
);

test.each([
  [{ mount: [{ type: 'bind', source: 'local', target: '/x,source=/' }] }, 'cannot contain commas'],
  [{ mount: [{ type: 'tmpfs', target: '/x,type=bind,source=/' }] }, 'cannot contain commas'],
  [{ mount: [{ type: 'bind', source: 'local', target: '/x', bind_options: [{ propagation: 'a,src=/' }] }] }, 'commas'],
  [{ volumes: Array(129).fill('local:/x') }, 'may have 128 volumes and mounts'],
  [{ volumes: [`local${'/deep'.repeat(40)}:/x`] }, 'too many links or levels'],
])('mounts that could mislead or stall are refused (%#)', async (config, problem) => {
  await expect(newDriver().start(task(config))).rejects.toThrow(problem);
});

test("notes of an earlier release find the task's container, and never another one", async () => {
  const [own, other] = [task(), task({}, { taskName: 'other' })];
  for (const each of [own, other]) await (await newDriver().start(each)).detach();
  const downgrade = (): void => {
    rmSync(recordsDirectory(own.taskFolder), { recursive: true });
    mkdirSync(join(own.taskFolder, '.steppe'), { recursive: true });
    const forged = { containerId: 'container2', name: `other-${other.allocId}`, imageId: '' };
    writeFileSync(join(own.taskFolder, '.steppe', 'docker-container.json'), JSON.stringify(forged));
  };
  downgrade();
  const found = await newDriver().find({ ...own, before: {} });
  expect(found?.handle['containerId']).toBe('container1');
  await found?.detach();
  downgrade();
  await newDriver().clear(own.taskFolder);
  expect([...engine.containers.keys()]).toEqual(['container2']);
});

test('a task cannot mount a path of the node through a link that it made', async () => {
  const { taskFolder } = task();
  symlinkSync('/etc', join(taskFolder, 'local', 'etc'));
  symlinkSync(join(directory, 'nowhere'), join(taskFolder, 'local', 'broken'));
  for (const source of ['local/etc', 'local/etc/ssh', 'local/broken', '../../outside', '/etc']) {
    await expect(newDriver().start(task({ volumes: [`${source}:/x`] }))).rejects.toThrow('volumes are not enabled');
    await expect(newDriver().start(task({ mount: [{ type: 'bind', source, target: '/x' }] }))).rejects.toThrow(
      'volumes are not enabled',
    );
  }
  expect(count('POST /containers/create')).toBe(0);
});

test('removes running containers of unknown allocations of this node, but no others', async () => {
  const clock = new SimClock();
  engine.createdMs = clock.now();
  const driver = newDriver({}, clock);
  const known = await driver.start(task());
  const foreign = await newDriver().start(task({}, { taskName: 'foreign' }));
  const lost = await newDriver().start(task({}, { taskName: 'lost' }));
  // Nomad sets only this label by default.
  Object.assign(engine.containers.get('container2')!, { body: { Labels: { 'com.hashicorp.nomad.alloc_id': 'a' } } });
  await driver.fingerprint({ id: 'n1' });
  await clock.advance(299_000);
  await driver.fingerprint({ id: 'n1' });
  expect(count('GET /containers/json')).toBe(0);
  await clock.advance(2_000);
  await driver.fingerprint({ id: 'other' });
  await eventually(() => expect(count('GET /containers/json')).toBe(1));
  expect(engine.containers.size).toBe(3);
  await clock.advance(300_000);
  await driver.fingerprint({ id: 'n1' });
  await eventually(() => expect([...engine.containers.keys()]).toEqual(['container1', 'container2']));
  for (const started of [known, foreign, lost]) await started.detach();
});

test.each([
  [{ BuildahVersion: '1' }, ['/:/a:ro,rslave', '/:/b:private', '/etc:/c'], { BindOptions: { Propagation: 'rslave' } }],
  [{}, ['/:/a:ro', '/:/b:private', '/etc:/c'], {}],
])("on an engine with %j, mounts that contain the agent's directories become %j", async (info, binds, options) => {
  engine.plan('GET /info', { status: 200, answer: { OSType: 'linux', ...info } });
  const driver = newDriver({ volumes: { enabled: true } });
  await driver.fingerprint();
  const mount = [{ type: 'bind', source: '/', target: '/host' }];
  const running = await driver.start(task({ volumes: ['/:/a:ro', '/:/b:private', '/etc:/c'], mount }));
  expect(engine.containers.get('container1')?.body).toMatchObject({
    HostConfig: {
      Binds: expect.arrayContaining(binds),
      Mounts: expect.arrayContaining([{ Type: 'bind', Source: '/', Target: '/host', ReadOnly: false, ...options }]),
    },
  });
  await running.detach();
});

test('keeps containers on the cores that are left, except those with cores of their own', async () => {
  const driver = newDriver();
  driver.shareCores([0, 1, 2, 3]);
  const shared = await driver.start(task());
  const changes = exampleTask(directory, {}, { taskName: 'own' });
  const own = await driver.start({ ...changes, surroundings: { ...changes.surroundings!, cores: [1] } });
  const bodies = [...engine.containers.values()].map(({ body }) => body);
  expect(bodies).toMatchObject([{ HostConfig: { CpusetCpus: '0-3' } }, { HostConfig: { CpusetCpus: '1' } }]);
  const update = 'POST /containers/container1/update';
  // The engine is away for the first change.
  engine.plan(update, { status: 500, answer: { message: 'busy' } }, { status: 200 });
  driver.shareCores([0, 2, 3]);
  await eventually(() => expect(count(update)).toBe(1));
  await driver.fingerprint({ id: 'n1' });
  await eventually(() => expect(count(update)).toBe(2));
  expect(engine.calls.find(({ call }) => call === update)?.body).toEqual({ CpusetCpus: '0,2-3' });
  expect(engine.names.filter((name) => name.endsWith('/update'))).toHaveLength(2);
  for (const started of [shared, own]) await started.detach();
});

test('an error that only quotes a refusal of cores leaves the shared cores in force', async () => {
  const message = 'invalid mode: Requested CPUs are not available';
  engine.plan(`POST /containers/create?name=main-${task().allocId}`, { status: 500, answer: { message } });
  const driver = newDriver();
  driver.shareCores([1]);
  await expect(driver.start(task())).rejects.toThrow(message);
  await (await driver.start(task({}, { taskName: 'other' }))).detach();
  expect(engine.containers.get('container1')?.body).toMatchObject({ HostConfig: { CpusetCpus: '1' } });
});

test('uses the API of Podman if the engine cannot change cores otherwise', async () => {
  engine.plan('POST /containers/container1/update', { status: 404, answer: { message: 'Not Found' } });
  const driver = newDriver();
  const started = await driver.start(task());
  driver.shareCores([1]);
  const update = 'POST /libpod/containers/container1/update';
  await eventually(() => expect(count(update)).toBe(1));
  expect(engine.calls.find(({ call }) => call === update)?.body).toEqual({ cpu: { cpus: '1' } });
  await started.detach();
});

test('measures a container whenever its usage is read, at most once a second', async () => {
  const readings = { cpu_usage: { total_usage: 4e9, usage_in_kernelmode: 1e9, usage_in_usermode: 1e9 } };
  const memory = { usage: 3_000, max_usage: 5_000, stats: { anon: 2_000, file: 500 } };
  const answer = { cpu_stats: readings, memory_stats: memory };
  engine.plan('GET /containers/container1/stats?stream=false&one-shot=true', { status: 200, answer });
  const clock = new SimClock();
  const started = await newDriver({}, clock).start(task());
  const usage = await started.usage();
  expect(usage).toMatchObject({ memoryBytes: 2_000, userMs: 2_000, systemMs: 2_000 });
  expect(usage.container).toMatchObject({
    usageBytes: 3_000,
    maxUsageBytes: 5_000,
    cacheBytes: 500,
    swapBytes: undefined,
  });
  await started.usage();
  expect(count('GET /containers/container1/stats')).toBe(1);
  await clock.advance(1_000);
  await started.usage();
  expect(count('GET /containers/container1/stats')).toBe(2);
  await started.detach();
});

test('returns the latest usage while the engine hangs', async () => {
  const stats = 'GET /containers/container1/stats?stream=false&one-shot=true';
  const answer = { cpu_stats: {}, memory_stats: { usage: 3_000 } };
  engine.plan(stats, { status: 200, answer }, { status: undefined });
  const clock = new SimClock();
  const started = await newDriver({}, clock).start(task());
  await started.usage();
  await clock.advance(1_000);
  const asked = [started.usage(), started.usage()];
  await clock.advance(2_000);
  for (const usage of await Promise.all(asked)) expect(usage.memoryBytes).toBe(3_000);
  await eventually(() => expect(count('GET /containers/container1/stats')).toBe(2));
  await started.detach();
});

test.each([
  ['Docker', 'force=1&'],
  ['Podman', ''],
])('removes an image from %s some time after its last task', async (kind, force) => {
  engine.isPodman = kind === 'Podman';
  engine.hasImages = false;
  const clock = new SimClock();
  const driver = newDriver({ gc: { image_delay: '5s' } }, clock);
  const started = await driver.start(task());
  engine.end('container1', 0);
  await started.exit;
  await clock.advance(4_999);
  expect(count('DELETE /images')).toBe(0);
  await clock.advance(1);
  await eventually(() => expect(engine.names.at(-1)).toBe(`DELETE /images/sha256:1a2b3c?${force}noprune=1`));
});

test('the delay of an image starts once its container has been removed', async () => {
  engine.hasImages = false;
  const clock = new SimClock();
  const setTimer = jest.spyOn(clock, 'setTimer');
  const started = await newDriver({ gc: { image_delay: '7ms' } }, clock).start(task());
  const removal = 'DELETE /containers/container1?force=1&v=1';
  engine.plan(removal, { status: undefined });
  engine.end('container1', 0);
  await eventually(() => expect(engine.names).toContain(removal));
  expect(setTimer).not.toHaveBeenCalledWith(7, expect.anything());
  engine.calls
    .find(({ call }) => call === removal)
    ?.answer.writeHead(204)
    .end();
  await started.exit;
  engine.containers.clear();
  await clock.advance(7);
  await eventually(() => expect(count('DELETE /images')).toBe(1));
});

test('refuses invalid settings of the plugin', () => {
  for (const [config, problem] of [
    [{ gc: { dangling_containers: { creation_grace: '30s' } } }, 'creation_grace is less than minimum, 1m0s'],
    [{ gc: { image_delay: 'soon' } }, "failed to parse 'image_delay' duration"],
    [{ endpont: 'x' }, 'No argument or block type is named "endpont"'],
  ] as const) {
    expect(() => newDriver(config)).toThrow(problem);
  }
});
