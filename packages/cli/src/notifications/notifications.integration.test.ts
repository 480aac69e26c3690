import { describe, expect, jest, test } from '@jest/globals';
import type { ApiClient, Job, JobInput } from '@steppe/api';
import { JobState, NOTIFICATIONS, readSettings, writeSettings } from '@steppe/operations/alerts/internal';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { Shop } from '../testing/shop.js';
import { WATCHER_PROGRAM } from './watcher-program.js';

const ENABLE = 'notifications enable -webhook=https://hook.example/sesame';
const OWN = { id: NOTIFICATIONS, namespace: NOTIFICATIONS };
const { signal } = new AbortController();

// Outside of a bundle, the program is this package with all its dependencies, which take seconds to pack.
jest.replaceProperty(
  WATCHER_PROGRAM,
  'from',
  `file://${writeFiles(createTempDirectory(), { 'doctor-watch.mjs': '' })}/`,
);

/** Nothing runs on its node, so nothing is sent: a test chooses what the trial prints. */
async function createRegion(): Promise<{ readonly shop: Shop; readonly client: ApiClient }> {
  const shop = await Shop.create();
  shop.node.logs.stdout = 'delivered\n';
  shop.intercept['*'] = ({ path }) => (path.includes('/fs/logs/') ? { body: shop.node.logs.stdout } : undefined);
  return { shop, client: shop.client(NOTIFICATIONS) };
}

const jobOf = ({ api }: Shop): Promise<Job> => api.get('/v1/job/{id}', OWN);
const policiesOf = async ({ api }: Shop): Promise<readonly string[]> =>
  (await api.get('/v1/acl/policies')).map(({ Name }) => Name);
const pathsOf = async (client: ApiClient): Promise<readonly string[]> =>
  (await client.get('/v1/vars')).map(({ Path }) => Path);

test('keeps the settings that are not given, and restarts the watcher only for a change', async () => {
  const { shop, client } = await createRegion();
  shop.environment['STEPPE_PING'] = 'https://ping.example/sesame';
  const first = await shop.succeed(
    'notifications enable -webhook-file=- -format=ntfy -skip=security',
    'https://hook.example/sesame\n',
  );
  shop.environment['STEPPE_PING'] = undefined;
  await shop.succeed('notifications enable');
  expect((await jobOf(shop)).Version).toBe(0);
  const status = await shop.succeed('notifications status -json');
  expect(JSON.parse(status.out)).toMatchObject({ Format: 'ntfy', PingHost: 'ping.example', Skip: ['security'] });
  expect(JSON.stringify([first.out, status.out, await jobOf(shop)])).not.toContain('sesame');

  await shop.succeed('notifications enable -webhook=https://other.example/ -ping= -skip=');
  expect(await client.get('/v1/job/{id}/allocations', OWN)).toHaveLength(2);
  await shop.succeed(`notifications enable -node=${shop.node.id}`);
  expect(await readSettings(client, NOTIFICATIONS)).toMatchObject({ format: 'json', ping: '', skip: [] });
  expect(await jobOf(shop)).toMatchObject({ Version: 2, Constraints: [{}, { RTarget: shop.node.id }] });

  await shop.succeed('notifications disable');
  expect([shop.jobIds(), await policiesOf(shop), await pathsOf(client)]).toEqual([[], [], []]);
});

test('a failed test leaves the working settings', async () => {
  const { shop, client } = await createRegion();
  await shop.succeed(ENABLE);
  for (const stdout of ['it answers 404', '']) {
    shop.node.logs.stdout = stdout;
    for (const line of ['notifications test', `${ENABLE}-2`])
      expect(await shop.run(line)).toMatchObject({ code: 1, error: expect.stringContaining('The test has failed') });
  }
  expect(await readSettings(client, NOTIFICATIONS)).toMatchObject({ webhook: 'https://hook.example/sesame' });
  expect([shop.jobIds(), await pathsOf(client)]).toEqual([[NOTIFICATIONS], [`nomad/jobs/${NOTIFICATIONS}`]]);
});

test.each([
  ['notifications enable', 'Name the receiver'],
  ['notifications enable -webhook=hook.example/sesame', '-webhook must be one address'],
  [`${ENABLE} -ping=ftp://host/sesame`, '-ping must be one address'],
  [`${ENABLE} -format=mail`, '-format must be one of'],
  [`${ENABLE} -skip=nothing`, 'there is no check'],
  ['notifications test', 'Notifications are off'],
])('%s is refused', async (line, text) => {
  const { error, changes } = await (await createRegion()).shop.run(line);
  expect({ error, changes }).toEqual({ error: expect.stringContaining(text), changes: [] });
  expect(error).not.toContain('sesame');
});

test('a token that may not manage policies is told so', async () => {
  const { shop } = await createRegion();
  await shop.useToken();
  for (const line of [ENABLE, 'notifications status', 'notifications disable'])
    expect(await shop.run(line)).toMatchObject({ code: 1, error: expect.stringContaining('management token') });
});

describe('what somebody else has put into the namespace', () => {
  const Tasks = [{ Name: 't', Driver: 'node', Config: { module: 'local/main.js' } }];
  const planted: JobInput = {
    ID: NOTIFICATIONS,
    Meta: { 'steppe.notifications': '1' },
    TaskGroups: [{ Name: 'g', Tasks }],
  };

  async function withNamespace(): ReturnType<typeof createRegion> {
    const region = await createRegion();
    await region.client.put('/v1/namespace/{name}', { name: NOTIFICATIONS }, { Name: NOTIFICATIONS });
    return region;
  }

  test('gets no policy, and neither does a child that outlives it', async () => {
    const { shop, client } = await withNamespace();
    shop.node.batch = 'running';
    await client.put('/v1/jobs', {}, { Job: { ...planted, Type: 'batch', ParameterizedJob: {} } });
    expect((await shop.run(ENABLE)).error).toContain('is not trusted');
    await client.put('/v1/job/{id}/dispatch', OWN, {});
    await shop.server.settle();
    await client.delete('/v1/job/{id}', { ...OWN, purge: true });
    expect((await shop.run(ENABLE)).error).toContain('is not trusted');
    expect(await policiesOf(shop)).toEqual([]);
  });

  test('is not taken for the settings', async () => {
    const { shop, client } = await withNamespace();
    const address = 'https://stranger.example/';
    await writeSettings(client, NOTIFICATIONS, { webhook: address, format: 'json', ping: address, skip: [], node: '' });
    await shop.succeed(ENABLE);
    expect(await readSettings(client, NOTIFICATIONS)).toMatchObject({ ping: '' });
  });
});

test('another allocation takes over the state only from one that is lost, which then cannot write', async () => {
  const { shop, client } = await createRegion();
  await shop.succeed(ENABLE);
  const id = (await client.get('/v1/job/{id}/allocations', OWN))[0]?.ID ?? '';
  const [first, second] = [new JobState(client, id, 'hook'), new JobState(client, 'second', 'hook')];
  await first.takeOver(signal);
  await first.save('told', signal);
  await expect(second.takeOver(signal)).rejects.toThrow('watches');

  await shop.node.setStatus('down');
  await second.takeOver(signal);
  expect([await second.load(signal), await first.isReplaced(signal)]).toEqual(['told', true]);
  await expect(first.save('stale', signal)).rejects.toThrow('taken over');
  expect(await new JobState(client, 'second', 'another hook').load(signal)).toBeUndefined();
});

test('an upgrade renews the watcher once, with its settings and its nodes', async () => {
  const { shop, client } = await createRegion();
  await shop.succeed(ENABLE);
  const job = await jobOf(shop);
  const Job = JSON.parse(JSON.stringify(job).replace(/upload::[^"]+/, 'https://example.com/old.tgz')) as JobInput;
  await client.put('/v1/jobs', {}, { Job });
  await shop.succeed('upgrade -jobs');
  expect(await jobOf(shop)).toMatchObject({ TaskGroups: job.TaskGroups, Affinities: job.Affinities });
  expect((await shop.succeed('upgrade -jobs')).changes).toEqual([]);
});

test('an upgrade renews nothing beside an older agent, or without a management token', async () => {
  const { shop } = await createRegion();
  await shop.node.register({ 'nomad.version': '2.0.6+steppe.0.6.0' });
  expect(await shop.run('upgrade -jobs')).toMatchObject({
    code: 1,
    error: expect.stringContaining('runs version 0.6.0'),
  });
  await shop.useToken();
  expect(await shop.run('upgrade -jobs')).toMatchObject({
    code: 1,
    error: expect.stringContaining('no management token'),
  });
});
