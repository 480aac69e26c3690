import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { RunningTask } from '@steppe/client';
import { createTempDirectory, eventually, type ContainerEngine } from '@steppe/testing';
import { copyFileSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { describeEngines, relay, type EngineKind } from './containers-engines.js';
import { ScriptTask } from './containers-task.js';

const TLS_PORT = 2_376;

const pem = (name: string): string =>
  fileURLToPath(new URL(`../../../packages/agent/test-fixtures/tls/${name}.pem`, import.meta.url));
const idOf = ({ handle }: RunningTask): string => String(handle['containerId']);
const numbers = (first: number, last: number, end: string): string =>
  Array.from({ length: last - first + 1 }, (_, i) => `${first + i}${end}`).join('');

function logs(engine: ContainerEngine, kind: EngineKind): void {
  const outputIs = (subject: ScriptTask, expected: string) => eventually(() => expect(subject.output).toBe(expected));

  test('of a terminal are exactly what the program wrote, also across a restart of the agent', async () => {
    const own = '2999-01-02T03:04:05.123456789Z';
    const before = `echo one; echo; echo "${own} at ${own} too"; printf '%040000d\\n' 7`;
    const subject = new ScriptTask(engine, `${before}; printf 'so '; await go; printf 'far\\nno end'`, { tty: true });
    const first = await subject.start();
    const written = `one\r\n\r\n${own} at ${own} too\r\n${'7'.padStart(40_000, '0')}\r\n`;
    await eventually(() => expect(subject.output.slice(0, written.length)).toBe(written));
    await first.detach();
    const second = await subject.recover(first);
    subject.allow('go');
    await second.exit;
    expect(subject.output).toBe(`${written}so far\r\nno end`);
  });

  test('of a terminal that an earlier release began with timestamps go on without them', async () => {
    const subject = new ScriptTask(engine, 'echo one; echo two; await go; echo three', { tty: true });
    const first = await subject.start();
    await outputIs(subject, 'one\r\ntwo\r\n');
    await first.detach();
    const path = `/containers/${idOf(first)}/logs?stdout=1&stderr=1&timestamps=1`;
    const stamped = await text(
      await new Promise<Readable>((resolve) => get({ socketPath: engine.socket, path }, resolve)),
    );
    const at = (count: number) => ({ time: '', count, file: { number: 0, size: count } });
    writeFileSync(subject.outputFile, stamped);
    writeFileSync(subject.positionsFile, JSON.stringify({ containerId: idOf(first), stdout: at(10), stderr: at(0) }));
    subject.allow('go');
    await (await subject.recover(first)).exit;
    expect(subject.output).toBe(`${stamped}three\r\n`);
  });

  test('are complete after a burst of more than the default size of a file', async () => {
    const subject = new ScriptTask(engine, 'echo 1; await go; seq 2 45000; await end');
    const running = await subject.start();
    await outputIs(subject, '1\n');
    subject.allow('go');
    await eventually(() => expect(subject.output.slice(-7)).toBe('\n45000\n'));
    subject.allow('end');
    await running.exit;
    expect(subject.output === numbers(1, 45_000, '\n')).toBe(true);
  });

  if (kind === 'docker') {
    test('are complete while the engine rotates faster than it can be followed', async () => {
      const logging = [{ type: 'json-file', config: [{ 'max-size': '10k', 'max-file': '100' }] }];
      const subject = new ScriptTask(engine, 'echo 1; await go; seq 2 5000', { logging });
      const running = await subject.start();
      await outputIs(subject, '1\n');
      subject.allow('go');
      await running.exit;
      expect(subject.output).toBe(numbers(1, 5_000, '\n'));
    });
  }

  test.each([false, true])('keep all that the engine has after rotating without the agent (tty: %s)', async (tty) => {
    const end = tty ? '\r\n' : '\n';
    const config = kind === 'docker' ? { 'max-size': '10k', 'max-file': '3' } : { 'max-size': '30k' };
    const logging = [{ type: 'json-file', config: [config] }];
    const script = 'echo 1; await more; seq 2 50; await go; seq 51 2000';
    const subject = new ScriptTask(engine, script, { tty, logging });
    const first = await subject.start();
    await outputIs(subject, `1${end}`);
    subject.allow('more');
    await outputIs(subject, numbers(1, 50, end));
    await first.detach();
    subject.allow('go');
    await engine.run('wait', idOf(first));
    const kept = await engine.run('logs', idOf(first));
    expect(Number.parseInt(kept, 10)).toBeGreaterThan(51);
    await (await subject.recover(first)).exit;
    expect(subject.output.replace(numbers(1, 50, end), '').trim()).toBe(kept);
  });
}

function containers(engine: ContainerEngine): void {
  test('take their anonymous volumes with them, but not named ones', async () => {
    await engine.run('import', '--change', 'VOLUME /data', join(engine.directory, 'image.tar'), 'local/volume:1');
    const mount = [{ type: 'volume', source: 'kept', target: '/kept' }];
    const subject = new ScriptTask(engine, 'await go', { image: 'local/volume:1', mount });
    const running = await subject.start({ volumes: { enabled: true } });
    expect((await engine.run('volume', 'ls', '-q')).split('\n')).toHaveLength(2);
    subject.allow('go');
    await running.exit;
    expect(await engine.run('volume', 'ls', '-q')).toBe('kept');
  });

  test('leave their image to the containers of others, even stopped ones, and otherwise remove it', async () => {
    let other = '';
    for (const name of ['built', 'running', 'stopped', 'unused']) {
      const image = `local/${name}:1`;
      await engine.run('import', '--change', `ENV NAME=${image}`, join(engine.directory, 'image.tar'), image);
      const subject = new ScriptTask(engine, 'await go', { image, load: 'saved.tar' });
      await engine.run('save', '--output', join(subject.task.taskFolder, 'local/saved.tar'), image);
      if (name !== 'built') await engine.run('rmi', image);
      const running = await subject.start({ gc: { image_delay: '200ms' } });
      if (name === 'running') other = await engine.run('run', '--detach', '--network=none', image, 'sleep', '600');
      if (name === 'stopped') await engine.run('create', '--network=none', image, 'true');
      subject.allow('go');
      await running.exit;
    }
    const list = (): Promise<string> => engine.run('images', '--format', '{{.Repository}}');
    await eventually(async () => expect(await list()).not.toContain('local/unused'));
    expect((await list()).match(/local\/(?:built|running|stopped)/g)).toHaveLength(3);
    expect(await engine.run('inspect', '--format', '{{.State.Running}}', other)).toBe('true');
    await engine.run('kill', other);
  });

  test('get the lowest CPU quota if their hard limit is below it', async () => {
    const subject = new ScriptTask(engine, 'true', { cpu_hard_limit: true, cpu_cfs_period: 2_000 }, 500);
    const running = await subject.start({ gc: { image: false, container: false } });
    expect(await running.exit).toMatchObject({ exitCode: 0 });
    expect(await engine.run('inspect', '--format', '{{.HostConfig.CpuQuota}}', idOf(running))).toBe('1000');
    expect(subject.events).toEqual(['cpu_hard_limit allows 1000 MHz, the lowest limit for this cpu_cfs_period']);
  });

  test('cannot lift their limit on processes, are told when they reach it, and can be stopped', async () => {
    const script = '(for i in $(seq 30); do sleep 300 & done); exec sleep 300';
    const subject = new ScriptTask(engine, script, { pids_limit: -1 });
    const first = await subject.start({ pids_limit: 16 });
    await first.detach();
    const running = await subject.recover(first);
    await eventually(() => expect(subject.events.at(-1)).toContain('Reached the limit of 16 processes'));
    await running.stop({ signal: '', timeoutMs: 0 });
  });

  test('join only networks of their own allocation', async () => {
    const owner = new ScriptTask(engine, 'await go');
    const running = await owner.start();
    const other = new ScriptTask(engine, 'true', { network_mode: `container:main-${owner.task.allocId}` });
    await expect(other.start()).rejects.toThrow('needs allow_foreign_namespaces');
    const sidecar = { ...other.task, allocId: owner.task.allocId, taskName: 'sidecar' };
    expect(await (await (await other.driver()).start(sidecar)).exit).toMatchObject({ exitCode: 0 });
    owner.allow('go');
    await running.exit;
  });

  test('run on any core if the engine does not have the shared ones', async () => {
    const subject = new ScriptTask(engine, 'echo ran');
    const driver = await subject.driver();
    driver.shareCores([0, 1_000]);
    await (await driver.start(subject.task)).exit;
    expect(subject.output).toBe('ran\n');
    expect(subject.logger.messages('warn')).toContainEqual(
      expect.stringContaining('the engine refuses the shared ones'),
    );
  });
}

function rootless(engine: ContainerEngine): void {
  test('containers run, and their tasks are told which limits do not apply', async () => {
    const subject = new ScriptTask(engine, 'cat /proc/self/uid_map', { oom_score_adj: -500 });
    const driver = await subject.driver();
    driver.shareCores([0]);
    expect(await (await driver.start(subject.task)).exit).toMatchObject({ exitCode: 0 });
    expect(subject.output).toMatch(/^\s*0\s+65534\s+1\n/);
    expect(subject.events).toEqual([
      expect.stringMatching(/^the container engine cannot enforce .*; it runs rootless$/),
    ]);
  });
}

function encryption(engine: ContainerEngine): void {
  const files = { ca: pem('ca'), cert: pem('client'), key: pem('client-key') };
  const inside = { host: '127.0.0.1', port: TLS_PORT };
  let way: Awaited<ReturnType<typeof relay>>;
  beforeAll(async () => {
    way = await relay(engine, { host: '127.0.0.1', port: 0 }, inside);
  });
  afterAll(() => way.close());

  test('carries the calls, the logs and the commands of a container', async () => {
    const subject = new ScriptTask(engine, 'echo hello; await go');
    const running = await subject.start({ endpoint: `tcp://127.0.0.1:${way.port}`, tls: files });
    const command = await running.execute!({ command: ['cat'], hasTerminal: false });
    command.stdin.end('input');
    expect([await text(command.stdout), await command.exitCode]).toEqual(['input', 0]);
    subject.allow('go');
    await running.exit;
    expect(subject.output).toBe('hello\n');
  });

  test.each(['localhost', '127.0.0.1'])('connects to %s with the settings and with the variables', async (host) => {
    const endpoint = `tcp://${host}:${way.port}`;
    const directory = createTempDirectory(engine.directory);
    for (const [name, path] of Object.entries(files)) copyFileSync(path, join(directory, `${name}.pem`));
    const variables = { DOCKER_HOST: endpoint, DOCKER_TLS_VERIFY: '1', DOCKER_CERT_PATH: directory };
    const subject = new ScriptTask(engine, '');
    await expect(subject.driver({ endpoint, tls: files })).resolves.toBeDefined();
    await expect(subject.driver({ endpoint: '' }, variables)).resolves.toBeDefined();
  });

  // The engine closes the connection right after refusing a client, so its words may not arrive.
  test.each([
    ['no TLS', {}, /the engine needs TLS|the connection was closed/],
    ['no client certificate', { ca: files.ca }, /needs a client certificate|the connection was closed/],
    ['another authority', { ...files, ca: pem('stranger') }, /certificate of the engine is not accepted/],
    ['a key of another certificate', { ...files, key: pem('stranger-key') }, /cannot use the TLS certificate and key/],
  ])('with %s, the health and the log have the cause', async (_, tls, cause) => {
    const subject = new ScriptTask(engine, '');
    const driver = subject.newDriver({ endpoint: `tcp://127.0.0.1:${way.port}`, tls });
    await eventually(async () => expect((await driver.fingerprint()).healthDescription).toMatch(cause));
    expect(subject.logger.lines.at(-1)?.fields['error']).toMatch(cause);
  });

  test('an address that the certificate lacks is refused', async () => {
    const other = await relay(engine, { host: '127.0.0.2', port: 0 }, inside);
    const driver = new ScriptTask(engine, '').newDriver({ endpoint: `tcp://127.0.0.2:${other.port}`, tls: files });
    await eventually(async () =>
      expect((await driver.fingerprint()).healthDescription).toContain("IP: 127.0.0.2 is not in the cert's list"),
    ).finally(other.close);
  });
}

const flags = [
  `--host=tcp://127.0.0.1:${TLS_PORT}`,
  '--tlsverify',
  `--tlscacert=${pem('ca')}`,
  `--tlscert=${pem('server-global')}`,
  `--tlskey=${pem('server-global-key')}`,
];

await describeEngines(
  'the docker driver',
  [{ kind: 'podman' }, { kind: 'docker', flags }, { kind: 'rootless podman' }],
  (engine, kind) => {
    afterAll(() => engine.stop());
    if (kind === 'rootless podman') return rootless(engine);
    describe('logs', () => logs(engine, kind));
    describe('containers', () => containers(engine));
    if (kind === 'docker') describe('TLS', () => encryption(engine));
  },
);
