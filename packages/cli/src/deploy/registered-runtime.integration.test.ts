// A token that may only submit jobs has edited the app. Then an administrator runs a command.
import { expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { CRON, refusal, Shop, VITE } from '../testing/shop.js';

const DATA = 'steppe-shop--data';

test.each([
  ['postgres', {}, [DATA]],
  [DATA, { Source: 'postgres' }, []],
  [DATA, { Source: 'steppe-shop--b--data' }, []],
  [DATA, { ReadOnly: true }, []],
  [DATA, { Type: 'csi', AccessMode: 'single-node-writer', AttachmentMode: 'file-system' }, []],
  [DATA, { PerAlloc: true }, []],
])('the label %s with %j gives other jobs the volumes %j', async (label, changes, sources) => {
  const shop = await Shop.deployed({ ...CRON, volumes: { data: '/data' } });
  await shop.edit((job, group, task) => {
    // The node lacks most of these volumes.
    job.Stop = true;
    Object.assign(group.Update ?? {}, { Canary: 0, AutoPromote: false });
    Object.assign(group, { Volumes: { [label]: { ...group.Volumes?.[DATA], Name: label, ...changes } } });
    Object.assign(task.VolumeMounts?.[0] ?? {}, { Volume: label });
  });
  for (const line of ['app env set A=1', 'app revert -yes -detach 1', 'app run ls']) {
    const { error, requests } = await shop.run(line);
    const sent = requests.findLast(({ method, path }) => method === 'PUT' && /\/(?:jobs|releases)$/.test(path));
    const { Job, CronJobs = [Job] } = (sent?.body ?? {}) as { Job: object; CronJobs?: readonly object[] };
    expect(JSON.stringify(CronJobs).match(/(?<="Source":")[\w-]+/g) ?? []).toEqual(sources);
    expect(error.includes('lack the volume at /data')).toBe(sources.length === 0);
  }
  expect((await shop.succeed('deploy -dry-run')).error).not.toContain('volume delete');
});

test.each([
  { Driver: 'exec', Config: { isolation: 'process' } },
  { User: 'nobody', Config: { isolation: 'process' } },
  { Config: { isolation: 'thread' } },
  { Artifacts: [{ GetterSource: 'https://example.com/app.tar.gz', RelativeDest: 'local/app' }] },
])('no job is derived from a task with %j, and a deployment undoes that', async (changes) => {
  const shop = await Shop.deployed(CRON);
  await shop.edit((_, __, task) => Object.assign(task, changes));
  for (const line of ['app env set A=1', 'app env unset KEY', 'app run ls'])
    expect(await shop.run(line)).toMatchObject(refusal('has been edited'));
  await shop.succeed('app status');
  await shop.succeed('deploy');
  expect(shop.task()).toMatchObject({ Driver: 'node', User: '', Config: { isolation: 'sandbox' } });
});

test('the name of a group does not choose the path of a variable', async () => {
  const shop = await Shop.deployed();
  await shop.edit((_, group) => (group.Name = '../blog/web'));
  expect(await shop.run('app env set A=1')).toMatchObject(refusal('has been edited'));
});

test('an added task is not given the values', async () => {
  const shop = await Shop.deployed();
  await shop.edit((_, group, task) => group.Tasks?.push({ ...task, Name: 'side', Env: null, Secrets: null }));
  await shop.succeed('app env set A=1');
  expect(JSON.stringify(shop.group().Tasks?.[1])).not.toContain('secret.env');
});

test('a secret does not become public under another name', async () => {
  const shop = await Shop.deployed({}, VITE);
  await shop.edit((_, __, { Env }) => Object.assign(Env ?? {}, { NODE_ENV: Env?.['KEY'], VITE_A: Env?.['KEY'] }));
  expect((await shop.succeed('app env list')).out).toBe('KEY = (hidden)\n');
});

test('meta names no other job, no file outside of the release, and no odd resources', async () => {
  const shop = await Shop.deployed();
  const other = writeFiles(createTempDirectory(), { 'server.js': '' });
  await shop.edit(({ Meta }) =>
    Object.assign(Meta ?? {}, {
      steppe_deploy_cron: JSON.stringify({ '/../../blog': CRON.cron.sums }),
      steppe_deploy_entry: `../${other.split('/').at(-1)}/server.js`,
      steppe_deploy_resources: 'many -1',
    }),
  );
  expect((await shop.succeed('app env unset KEY')).changes).toEqual(['release shop']);
  expect(await shop.run('deploy')).toMatchObject(refusal('outside of the project'));
  await shop.succeed('deploy -entry=');
  expect(shop.task().Resources).toMatchObject({ CPU: 100, MemoryMB: 256 });
});

test('only uploads are carried over as earlier assets', async () => {
  const shop = await Shop.deployed({}, VITE);
  await shop.edit((_, __, { Artifacts }) =>
    Object.assign(Artifacts?.[0] ?? {}, { GetterSource: 'https://example.com/assets.tar.gz' }),
  );
  await shop.write({ 'dist/assets/a.js': '' }).succeed('deploy');
  expect(JSON.stringify(shop.task())).not.toContain('example.com');
});
