import { expect, test } from '@jest/globals';
import { ALL_PARTS, denied, refusal, Shop } from '../testing/shop.js';

const CREATED = ['PUT /v1/acl/policy/deploy-team-shop-4', 'PUT /v1/acl/token'];
const EXPORT = 'connection export -app=shop -namespace=team';

test('the credential of an app has exactly these rights, which suffice for its commands', async () => {
  const shop = await Shop.create({ ...ALL_PARTS, namespace: 'team', domain: 'shop.example.com' });
  await shop.succeed('app env set A=1');
  expect((await shop.succeed(EXPORT)).changes).toEqual(CREATED);
  const { Rules } = await shop.api.get('/v1/acl/policy/{name}', { name: 'deploy-team-shop-4' });
  expect(Rules.replaceAll(/\s+/g, ' ').trim()).toBe(
    [
      'namespace "team" {',
      'capabilities = ["list-jobs","read-job","submit-job","dispatch-job","read-logs","alloc-exec","host-volume-create","host-volume-read"]',
      'variables { path "nomad/jobs/shop/*" { capabilities = ["read","write","destroy"] } } }',
      'host_volume "steppe-shop--*" { policy = "write" }',
      'node { policy = "read" }',
    ].join(' '),
  );
  const accessor =
    (await shop.api.get('/v1/acl/tokens', {})).find(({ Name }) => Name === 'deploy shop')?.AccessorID ?? '';
  const token = await shop.api.get('/v1/acl/token/{accessor}', { accessor });
  expect(token).toMatchObject({ Type: 'client', Policies: ['deploy-team-shop-4'] });

  shop.environment['NOMAD_TOKEN'] = token.SecretID;
  for (const line of [
    'deploy',
    'app env set A=2',
    'app revert -yes',
    'app scale 2',
    'app stop',
    'app start',
    'app status',
  ])
    await shop.succeed(line);
  for (const line of ['deploy -namespace=default', 'app env set -name=blog A=1', 'app destroy -yes -volumes'])
    expect(await shop.run(line)).toMatchObject({ code: 1, changes: [] });
  await shop.succeed('app destroy -yes');
  expect([shop.jobIds(), await shop.api.get('/v1/vars', { namespace: 'team' })]).toEqual([[], []]);
});

test('a token that may only read changes nothing, and sees no value', async () => {
  const shop = await Shop.deployed();
  await shop.succeed('deploy -cpu=7');
  await shop.useToken('namespace "default" { capabilities = ["list-jobs", "read-job"] }');
  for (const word of [
    'stop',
    'start',
    'restart',
    'scale 0',
    'revert',
    'env unset KEY',
    'env list -reveal',
    'destroy -yes',
  ])
    expect({ word, ...(await shop.run(`app ${word}`)) }).toMatchObject({ word, code: 1, changes: [] });
  expect(await shop.run('deploy -cpu=8')).toMatchObject(refusal('Permission denied'));
  for (const word of ['status', 'releases', 'list', 'env list']) await shop.succeed(`app ${word}`);
  const release = { Job: shop.job(), Kind: 'code', CronJobs: [], Spec: {}, JobModifyIndex: 0 } as const;
  const client = shop.client();
  for (const write of [
    () => client.put('/v1/steppe/app/{name}', { name: 'blog' }, {}),
    () => client.put('/v1/steppe/app/{name}/releases', { name: 'shop' }, release),
    () => client.delete('/v1/steppe/app/{name}', { name: 'shop' }),
  ])
    await expect(write()).rejects.toMatchObject({ status: 403 });
});

test.each([
  ['default', 'app list'],
  ['team', 'deploy -name=blog -namespace=team'],
  ['team', 'app env set -name=blog -namespace=team A=1'],
])('the namespace %s needs -shared-namespace after `%s`', async (namespace, before) => {
  const shop = await Shop.create();
  await shop.succeed(before);
  const line = `connection export -app=shop -namespace=${namespace}`;
  expect(await shop.run(line)).toMatchObject(refusal('-shared-namespace'));
  expect((await shop.succeed(`${line} -shared-namespace`)).changes).toHaveLength(2);
});

test('the first deployment of an app names the credentials of others that reach it', async () => {
  const shop = await Shop.create();
  for (const name of ['deploy-default-b-wiki-4', 'deploy-default-shop-4', 'deploy-default-the-blog-8'])
    await shop.api.put('/v1/acl/policy/{name}', { name }, { Name: name, Rules: 'node { policy = "read" }' });
  expect((await shop.succeed('deploy')).error).toContain('the policy deploy-default-the-blog-8');
  expect((await shop.succeed('deploy')).error).not.toContain('the policy');
});

test.each([
  ['-shared-namespace', 'needs -app'],
  ['-app=shop -namespace=*', 'one namespace'],
  ['-app=sh*', 'cannot name a service'],
  ['-app=', 'cannot name a service'],
  ['-app=shop -management', 'cannot be combined'],
])('%s creates nothing', async (flags, text) => {
  expect(await (await Shop.create()).run(`connection export ${flags}`)).toMatchObject(refusal(text));
});

test('without its policy, no token is created', async () => {
  const shop = await Shop.create();
  shop.intercept['PUT /v1/acl/policy/deploy-team-shop-4'] = denied;
  expect(await shop.run(EXPORT)).toMatchObject(refusal('Error applying the policy'));
});
