import { expect, test } from '@jest/globals';
import { createClient } from '@steppe/api/node';
import { APP_CHECK, Deadline, RegionReader, type Facts, type Outcome } from '@steppe/operations/diagnosis/internal';
import { CRON, denied, Shop, VITE } from '../testing/shop.js';

const NAMED = [
  {
    severity: 'critical',
    subject: { label: 'app shop in default' },
    remedy: expect.stringContaining('steppe upgrade -jobs'),
  },
];

async function judge({ address, server: { token } }: Shop): Promise<readonly Outcome[]> {
  const apps = await new RegionReader(createClient({ address, token, retries: 0 }, {}), new Deadline(600_000)).apps();
  const facts = { region: { apps } } as Facts;
  return APP_CHECK.applies?.(facts) === true ? APP_CHECK.judge(facts) : [];
}

/** Deploys releases with these assets, and leaves the job as 0.4.0 wrote it. */
async function deployedByOldRelease(settings: object, ...assets: readonly string[]): Promise<Shop> {
  const shop = await Shop.create(settings, VITE);
  for (const text of assets) await shop.write({ 'dist/index.html': '', 'dist/assets/a.js': text }).succeed('deploy');
  await shop.edit(({ Meta }) => delete Meta?.['steppe_deploy_helper']);
  return shop;
}

test.each([
  ['a site', { entry: 'dist', ...CRON }, ['a']],
  ['a server with earlier assets', {}, ['a', 'b']],
])('%s is named until any release, which gets the helper of this version', async (_, settings, assets) => {
  const shop = await deployedByOldRelease(settings, ...assets);
  const [{ Artifacts, Config, Env }, { Version }] = [shop.task(), shop.job()];
  await shop.edit((_job, _group, task) => {
    const old = JSON.stringify(task).replaceAll(
      /sha256:\w+(?=\/helper)/g,
      `sha256:${/sha256:(\w+)/.exec(Artifacts?.[0]?.GetterSource ?? '')?.[1]}`,
    );
    Object.assign(task, JSON.parse(old.replaceAll(/(?<=\/helper\/)[\w@./-]+/g, 'old.mjs')));
  });
  expect([await judge(shop), (await shop.succeed('app status')).error]).toMatchObject([
    NAMED,
    expect.stringContaining('any visitor'),
  ]);
  await shop.succeed('upgrade -jobs');
  expect([await judge(shop), shop.task()]).toMatchObject([[], { Artifacts, Config, Env }]);
  // The copy is not vouched for by the management token.
  expect((await shop.record()).Releases[0]?.Builder).toBeUndefined();
  expect((await shop.succeed('upgrade -jobs')).changes).toEqual([]);
  // The renewal is no release that a user would want to take back.
  expect((await shop.run('app revert')).out).not.toContain(`to version ${shop.job().Version - 1}`);
  await shop.succeed(`app revert ${Version}`);
  expect(await judge(shop)).toEqual([]);
});

test('an app whose helper answers no requests is not named', async () => {
  const settings = { ...CRON, web: 'node server.js site', processes: { a: 'a | b' }, volumes: { files: 'files' } };
  expect(await judge(await deployedByOldRelease(settings, 'a'))).toEqual([]);
});

test('a job file has its own remedy, a stopped app none, and what cannot be read is a gap', async () => {
  const shop = await deployedByOldRelease({ entry: 'dist' }, 'a');
  await shop.edit(({ Meta }) => delete Meta?.['steppe_deploy']);
  expect(await judge(shop)).toMatchObject([{ remedy: expect.stringContaining('-output') }]);
  expect((await shop.succeed('deploy -output')).out).toContain('steppe_deploy_helper');
  // Servers of Steppe 0.6.0 ignore `brief`, so the job itself is read.
  const stubs = await shop.api.get('/v1/jobs', { meta: true });
  shop.intercept['GET /v1/jobs'] = () => ({ body: stubs });
  expect(await judge(shop)).toMatchObject([{ severity: 'critical' }]);
  shop.intercept['GET /v1/job/shop'] = denied;
  expect(await judge(shop)).toEqual([
    { subject: expect.objectContaining({ kind: 'app', id: 'shop' }), reason: expect.stringContaining('token') },
  ]);
  Reflect.deleteProperty(shop.intercept, 'GET /v1/jobs');
  await shop.api.delete('/v1/job/{id}', { id: 'shop' });
  expect(await judge(shop)).toEqual([]);
  shop.intercept['GET /v1/jobs'] = denied;
  expect(await judge(shop)).toEqual([{ reason: expect.stringContaining('token') }]);
});
