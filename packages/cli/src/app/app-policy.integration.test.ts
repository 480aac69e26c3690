import { expect, test } from '@jest/globals';
import { denied, refusal, Shop } from '../testing/shop.js';

const POLICY = 'PUT /v1/acl/policy/deploy-team-shop-4';

const SETTINGS = 'GET /v1/operator/scheduler/configuration';
const STRICT = { [SETTINGS]: { SchedulerConfig: { Safeguards: { StrictNamespaces: true } } } };

async function exportWith(flags: string, script: object = {}) {
  const shop = await Shop.create();
  Object.assign(shop.script, {
    [POLICY]: {},
    'PUT /v1/acl/policy/deploy-default-shop-4': {},
    [SETTINGS]: { SchedulerConfig: {} },
    'PUT /v1/acl/token': { AccessorID: 'a', SecretID: 'new' },
    'GET /v1/jobs': [{ ID: 'shop' }, { ID: 'shop/run' }],
    ...script,
  });
  const result = await shop.run(`connection export ${flags}`);
  return { ...result, bodies: result.requests.filter(({ method }) => method === 'PUT').map(({ body }) => body) };
}

test('the credential of an app has exactly these rights', async () => {
  const { code, error, bodies } = await exportWith('-app=shop -namespace=team', STRICT);
  expect([code, error]).toEqual([0, expect.not.stringContaining('Warning: a policy')]);
  expect((bodies[0] as { Rules: string }).Rules.replaceAll(/\s+/g, ' ').trim()).toBe(
    [
      'namespace "team" {',
      'capabilities = ["list-jobs","read-job","submit-job","dispatch-job","read-logs","alloc-exec","host-volume-create","host-volume-read"]',
      'variables { path "nomad/jobs/shop/*" { capabilities = ["read","write","destroy"] } } }',
      'host_volume "steppe-shop--*" { policy = "write" }',
      'node { policy = "read" }',
    ].join(' '),
  );
  expect(bodies[1]).toEqual({ Name: 'deploy shop', Type: 'client', Policies: ['deploy-team-shop-4'] });
});

test('another job in its reach is named', async () => {
  const { error } = await exportWith('-app=shop -namespace=team', { 'GET /v1/jobs': [{ ID: 'shop-staging' }] });
  expect(error).toContain('such as shop-staging');
});

test.each([
  ['default', {}],
  ['team', { 'GET /v1/jobs': [{ ID: 'blog' }] }],
  ['team', { 'GET /v1/vars': [{ Path: 'nomad/jobs/shop/run' }, { Path: 'nomad/jobs/blog/web/app' }] }],
])('with strict_namespaces, the namespace %s with %j needs -shared-namespace', async (namespace, others) => {
  const run = (flag: string) => exportWith(`-app=shop -namespace=${namespace}${flag}`, { ...STRICT, ...others });
  expect(await run('')).toMatchObject({ ...refusal('-shared-namespace'), bodies: [] });
  expect(await run(' -shared-namespace')).toMatchObject({ code: 0, bodies: [{}, {}] });
});

test('the first deployment of an app names the credentials of others that reach it', async () => {
  const shop = await Shop.create();
  const names = ['deploy-default-shop-4', 'deploy-default-b-wiki-4', 'deploy-default-my-blog-7'];
  shop.script['GET /v1/acl/policies'] = names.map((Name) => ({ Name }));
  expect((await shop.succeed('deploy')).error).toContain('the policy deploy-default-my-blog-7');
  expect((await shop.succeed('deploy')).error).not.toContain('the policy');
});

test.each([
  ['-shared-namespace', 'needs -app'],
  ['-app=shop -namespace=*', 'one namespace'],
  ['-app=sh*', 'cannot name a service'],
  ['-app=', 'cannot name a service'],
  ['-app=shop -management', 'cannot be combined'],
])('%s creates nothing', async (flags, text) => {
  expect(await exportWith(flags)).toMatchObject({ ...refusal(text), bodies: [] });
});

test('without its policy, no token is created', async () => {
  expect(await exportWith('-app=shop -namespace=team', { [POLICY]: denied })).toMatchObject({
    ...refusal('Error applying the policy'),
    bodies: [{}],
  });
});
