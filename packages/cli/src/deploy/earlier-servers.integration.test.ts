// Servers of 0.4.0 keep no records of apps. They lack the routes for those, and their leader leaves the cron jobs to the commands.
import { expect, jest, test } from '@jest/globals';
import { AppKeeper } from '@steppe/region/internal';
import { ALL_PARTS, CRON, refusal, Shop, VALUES } from '../testing/shop.js';

jest.spyOn(AppKeeper.prototype, 'start').mockResolvedValue();

async function create(settings: object): Promise<Shop> {
  const shop = await Shop.create(settings);
  shop.intercept['*'] = ({ path }) => (path.startsWith('/v1/steppe/') ? { status: 404, body: 'Invalid' } : undefined);
  return shop;
}

async function deployed(settings: object): Promise<Shop> {
  const shop = await create(settings);
  await shop.succeed('deploy -env-file=-', 'KEY=sesame');
  return shop;
}

test('a deployment registers each job, its volumes have plain names, and the status has every part', async () => {
  const shop = await create({ ...ALL_PARTS, namespace: 'team', domain: 'shop.example.com' });
  expect((await shop.succeed('deploy')).changes).toEqual([
    'create steppe-shop--data',
    ...['shop/release', 'shop', 'shop/cron-sums'].map((id) => `register ${id}`),
  ]);
  expect((await shop.succeed('deploy')).changes).toEqual([]);
  expect((await shop.succeed('app status')).out.replaceAll(/ +/g, ' ')).toMatch(
    /Release = 0 serves[^]*https:..shop.example.com[^]*web 1 1 0[^]*sums @daily unknown[^]*--data .data \w+ ready/,
  );
  expect(JSON.parse((await shop.succeed('app list -json')).out)).toMatchObject([{ Name: 'shop', Serving: 0 }]);
  await shop.succeed('app destroy -yes');
  expect(shop.jobIds()).toEqual([]);
});

test('the cron tasks follow values and reverts, and a repetition only finishes a command', async () => {
  const shop = await deployed(CRON);
  const writes = [`write ${VALUES}`, 'write nomad/jobs/shop/cron-sums'];
  expect((await shop.succeed('app env set KEY=new')).changes).toEqual([
    ...writes,
    'register shop',
    'register shop/cron-sums',
  ]);
  await shop.purge('shop/cron-sums');
  expect((await shop.succeed('app env set KEY=new')).changes).toEqual(['register shop/cron-sums']);
  expect(await shop.values('shop/cron-sums')).toEqual({ KEY: 'new' });

  const { changes, requests } = await shop.succeed('app revert');
  expect(changes).toEqual(['revert shop', 'register shop/cron-sums']);
  expect(requests.find(({ path }) => path.endsWith('/revert'))?.body).toMatchObject({ EnforcePriorVersion: 1 });
  await shop.purge('shop/cron-sums');
  expect(await shop.succeed('app revert')).toMatchObject({
    out: expect.stringContaining('already been reverted from version 1 to version 0'),
    changes: ['register shop/cron-sums'],
  });
  expect(await shop.values('shop/cron-sums')).toEqual({ KEY: 'sesame' });
});

test('a failed rollout leaves the cron tasks, and its revert does not count as that of the user', async () => {
  const shop = await deployed(CRON);
  await shop.succeed('app env set KEY=1');
  shop.node.rollout = 'failing';
  expect((await shop.run('app env set KEY=2')).error).toContain('reverted to version 1');
  expect(await shop.values('shop/cron-sums')).toEqual({ KEY: '1' });
  shop.node.rollout = 'healthy';
  await shop.succeed('app revert');
  expect(await shop.values()).toEqual({ KEY: 'sesame' });
});

test('a removed cron task is stopped once, without its launches or any other job', async () => {
  const shop = await deployed({ release: 'migrate', cron: { ...CRON.cron, old: CRON.cron.sums } });
  await shop.launch('shop/cron-old');
  await shop.edit((job) => Object.assign(job, { ID: 'shop/cron-own', Meta: null }), 'shop/cron-old');
  expect((await shop.configure(CRON).succeed('deploy')).changes).toEqual([
    'register shop',
    'register shop/cron-sums',
    'stop shop/cron-old',
  ]);
  expect((await shop.configure({}).succeed('deploy')).changes).toEqual(['register shop', 'stop shop/cron-sums']);
  const own = { cron: { own: CRON.cron.sums } };
  expect((await shop.configure(own).run('deploy')).error).toContain('"shop/cron-own" exists');
});

test('with -detach, the cron tasks get the release at once, and follow a service that changes meanwhile', async () => {
  const shop = await deployed(CRON);
  shop.node.rollout = 'starting';
  expect((await shop.succeed('app env set -detach KEY=new')).error).toContain('have the new release already');
  expect(await shop.values('shop/cron-sums')).toEqual({ KEY: 'new' });
  shop.node.rollout = 'healthy';
  shop.before('GET /v1/job/shop/cron-sums', () =>
    shop.before('PUT /v1/jobs', async () => {
      await shop.api.put('/v1/job/{id}/revert', { id: 'shop' }, { JobID: 'shop', JobVersion: 0 });
      await shop.touch('shop/cron-sums');
    }),
  );
  await shop.succeed('app env set KEY=newer');
  expect(await shop.values('shop/cron-sums')).toEqual({ KEY: 'sesame' });
});

test('what needs a record is refused, and the command itself refuses a taken domain', async () => {
  const shop = await create({ domain: 'shop.example.com' });
  expect(await shop.run('app env set A=1')).toMatchObject(refusal('has no app "shop"'));
  await shop.succeed('deploy');
  for (const word of ['stop', 'start'])
    expect(await shop.run(`app ${word}`)).toMatchObject(refusal('needs Steppe 0.5.0'));
  for (const flag of ['-name=blog', '-namespace=team'])
    expect(await shop.run(`deploy ${flag}`)).toMatchObject(
      refusal('belongs to the app "shop" in the namespace "default"'),
    );
  await shop.succeed('deploy -cpu=7');
});
