import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { eventually, MockServer } from '@steppe/testing';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { DriverUnderTest } from '../testing/driver-under-test.js';
import { EXAMPLE_ALLOC } from '../testing/example-task.js';

const PULL = 'POST /images/create?fromImage=docker.io%2Flocal%2Fbox&tag=1';
const LOOK_UP = 'GET /images/local/box:1/json';
const PULLED = { force_pull: true };
const MISSING = { status: 404, answer: { message: 'no such image' } };
const SILENCE = { status: undefined };

let subject: DriverUnderTest;
beforeEach(() => {
  subject = new DriverUnderTest();
});
afterEach(() => subject.close());

const count = (start: string): number => subject.requests(start).length;
const received = (start: string, times = 1) => eventually(() => expect(count(start)).toBe(times));

function credentials(): unknown {
  const header = String(subject.requests('POST /images/create')[0]?.headers['x-registry-auth'] ?? '');
  return header === '' ? undefined : JSON.parse(Buffer.from(header, 'base64url').toString());
}

/** Advances the clock by less than any default limit. @returns the error with which the work then fails */
async function awaitFailure(work: Promise<unknown>, ms: number): Promise<string> {
  const failure = work.then(() => 'no error', String);
  await subject.clock.advance(ms);
  return failure;
}

test.each(['docker', 'podman', 'options'])('%s: calls go to the configured address', async (driver) => {
  await subject.configure(driver);
  await expect(subject.driver.fingerprint()).resolves.toMatchObject({ healthy: true });
  expect(count('GET /version')).toBe(1);
});

test.each(['docker', 'options'])('%s: the files for TLS authenticate both sides', async (driver) => {
  const fixture = (name: string): string =>
    fileURLToPath(new URL(`../../../agent/test-fixtures/tls/${name}.pem`, import.meta.url));
  const [ca, cert, key] = ['ca', 'server-global', 'server-global-key'].map((name) => readFileSync(fixture(name)));
  const seen: string[] = [];
  const server = await MockServer.start(
    (request, response) => {
      seen.push(request.url ?? '');
      response.setHeader('api-version', '1.41').end('{}');
    },
    { tls: { ca, cert, key, requestCert: true } },
  );
  const endpoint = `tcp://127.0.0.1:${server.port}`;
  const tls = { ca: fixture('ca'), cert: fixture('client'), key: fixture('client-key') };
  const options = {
    'docker.endpoint': endpoint,
    'docker.tls.ca': tls.ca,
    'docker.tls.cert': tls.cert,
    'docker.tls.key': tls.key,
  };
  await subject.configure(driver, driver === 'options' ? options : { endpoint, tls });
  await expect(subject.driver.fingerprint()).resolves.toMatchObject({ healthy: true });
  expect(seen).toContain('/_ping');
});

test.each(['docker', 'podman'])(
  '%s: force_pull pulls an image that exists, with the credentials of the task',
  async (driver) => {
    await (await subject.configure(driver)).start({ ...PULLED, auth: { username: 'ann', password: 'pw' } });
    expect(credentials()).toEqual({ username: 'ann', password: 'pw' });
  },
);

test.each(['docker', 'podman', 'options'])('%s: pulls use the credentials of auth.config', async (driver) => {
  const config = join(subject.directory, 'config.json');
  writeFileSync(config, JSON.stringify({ auths: { 'index.docker.io': { username: 'bob', password: 'pw' } } }));
  await subject.configure(driver, driver === 'options' ? { 'docker.auth.config': config } : { auth: { config } });
  await subject.start(PULLED);
  expect(credentials()).toEqual({ username: 'bob', password: 'pw' });
});

test.each(['docker', 'podman', 'options'])(
  '%s: pulls ask auth.helper, and go on without it with auth_soft_fail',
  async (driver) => {
    await subject.configure(
      driver,
      driver === 'options' ? { 'docker.auth.helper': 'absent' } : { auth: { helper: 'absent' } },
    );
    await expect(subject.start(PULLED)).rejects.toThrow('docker-credential-absent');
    await subject.start({ ...PULLED, auth_soft_fail: true });
    expect(count(PULL)).toBe(1);
  },
);

test('podman: os, arch and variant choose the platform of a pull', async () => {
  await (await subject.configure('podman')).start({ ...PULLED, os: 'freebsd', arch: 'arm', variant: 'v7' });
  expect(count(`${PULL}&platform=freebsd%2Farm%2Fv7`)).toBe(1);
});

test('docker: load sends an archive of the task instead of pulling', async () => {
  await subject.configure('docker');
  writeFileSync(join(subject.task().taskFolder, 'local', 'box.tar'), 'layers');
  subject.engine.plan(LOOK_UP, MISSING, { status: 200 });
  await subject.start({ load: 'box.tar' });
  expect(subject.requests('POST /images/').map(({ body }) => body)).toEqual(['layers']);
});

test.each([
  ['docker', { image_pull_timeout: '7s' }, {}, 7_000, 'context deadline exceeded'],
  ['podman', { image_pull_timeout: '7s' }, {}, 7_000, 'context deadline exceeded'],
  ['docker', {}, { image_pull_timeout: '7s' }, 7_000, 'context deadline exceeded'],
  ['docker', {}, { pull_activity_timeout: '1m' }, 70_000, 'context canceled'],
])('%s: a pull ends at the limit of %j or %j', async (driver, task, plugin, ms, error) => {
  (await subject.configure(driver, plugin)).engine.plan(PULL, SILENCE);
  const started = subject.start({ ...PULLED, ...task });
  await received(PULL);
  expect(await awaitFailure(started, ms)).toContain(error);
});

test('podman: a call ends at client_http_timeout', async () => {
  (await subject.configure('podman', { client_http_timeout: '7s' })).engine.plan(LOOK_UP, SILENCE);
  const started = subject.start();
  await received(LOOK_UP);
  expect(await awaitFailure(started, 7_000)).toMatch(/answer|time/i);
});

test('docker: advertise_ipv6_address gives services the IPv6 address', async () => {
  const web = { IPAddress: '10.88.0.5', GlobalIPv6Address: 'fd00::5' };
  (await subject.configure('docker')).engine.networks = { web };
  expect(JSON.stringify((await subject.start({ advertise_ipv6_address: true })).network)).toContain('fd00::5');
});

test.each([
  [{ container_exists_attempts: 1 }, {}],
  [{}, { container_exists_attempts: 1 }],
])('docker: a name that is taken is tried as often as %j or %j say', async (task, plugin) => {
  await subject.configure('docker', plugin);
  const { taskName, allocId } = subject.task();
  subject.engine.plan(`POST /containers/create?name=${taskName}-${allocId}`, {
    status: 409,
    answer: { message: 'taken' },
  });
  let failure = '';
  subject.start(task).catch((error: unknown) => (failure = String(error)));
  await eventually(async () => {
    await subject.clock.advance(100);
    expect(failure).toContain('taken');
  });
  expect(count('POST /containers/create')).toBe(2);
});

test.each(['docker', 'podman'])('%s: disable_log_collection reads no output', async (driver) => {
  const running = await (await subject.configure(driver, { disable_log_collection: true })).start();
  subject.engine.end('container1', 0);
  await running.exit;
  expect(count('GET /containers/container1/logs')).toBe(0);
});

test.each([
  ['docker', {}, 1],
  ['docker', { gc: { container: false } }, 0],
  ['podman', { gc: { container: false } }, 0],
  ['options', { 'docker.cleanup.container': 'false' }, 0],
])('%s: with %j, an ended container is removed %i times', async (driver, plugin, times) => {
  const running = await (await subject.configure(driver, plugin)).start();
  subject.engine.end('container1', 0);
  await running.exit;
  expect(count('DELETE /containers/')).toBe(times);
});

test.each([
  ['docker', { gc: { image_delay: '7s' } }, 1],
  ['docker', { gc: { image_delay: '7s', image: false } }, 0],
  ['options', { 'docker.cleanup.image.delay': '7s' }, 1],
  ['options', { 'docker.cleanup.image.delay': '7s', 'docker.cleanup.image': 'false' }, 0],
])('%s: with %j, an unused image is removed %i times', async (driver, plugin, times) => {
  subject.engine.hasImages = false;
  const running = await (await subject.configure(driver, plugin)).start();
  subject.engine.end('container1', 0);
  await running.exit;
  await subject.clock.advance(7_000);
  await subject.driver.fingerprint();
  await received('DELETE /images/', times);
});

test.each([
  [{}, 1, 1],
  [{ dry_run: true }, 1, 0],
  [{ enabled: false }, 0, 0],
])('docker: dangling containers with %j are listed %i times and removed %i times', async (more, listed, removed) => {
  const gc = { dangling_containers: { period: '1m', creation_grace: '1m', ...more } };
  await (await (await subject.configure('docker')).start()).detach();
  subject.driver.close();
  await subject.configure('docker', { gc });
  await subject.clock.advance(61_000);
  await subject.driver.fingerprint({ id: 'n1' });
  await received('GET /containers/json', listed);
  await subject.driver.fingerprint({ id: 'n1' });
  await received('DELETE /containers/container1', removed);
  expect(count('GET /containers/json')).toBe(listed);
});

test.each([
  ['docker', { infra_image_pull_timeout: '7s' }, 7_000, 'context deadline exceeded'],
  ['podman', {}, 300_000, 'Failed to pull `local/box:1`'],
])('%s: the network of a group pulls infra_image, within the limit of %j', async (driver, more, ms, error) => {
  await subject.configure(driver, { infra_image: 'local/box:1', ...more });
  subject.engine.plan(LOOK_UP, MISSING);
  subject.engine.plan(PULL, SILENCE);
  const bridge = { name: 'nomad', subnet: '172.26.64.0/21', gateway: '172.26.64.1' };
  const created = subject.driver.groupNetworks.create({
    allocId: EXAMPLE_ALLOC,
    nodeId: 'n1',
    mode: 'none',
    hostname: '',
    ports: [],
    bridge,
  });
  await received(PULL);
  expect(await awaitFailure(created, ms)).toContain(error);
});
