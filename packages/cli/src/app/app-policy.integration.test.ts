import { expect, test } from '@jest/globals';
import { denied, refusal, Shop } from '../testing/shop.js';

const POLICY = 'PUT /v1/acl/policy/deploy-team-shop-4';

async function exportWith(flags: string, script: object = {}) {
  const shop = await Shop.create();
  Object.assign(shop.script, {
    [POLICY]: {},
    'PUT /v1/acl/token': { AccessorID: 'a', SecretID: 'new' },
    'GET /v1/jobs': [{ ID: 'shop' }, { ID: 'shop/run' }],
    ...script,
  });
  const result = await shop.run(`connection export ${flags}`);
  return { ...result, bodies: result.requests.filter(({ method }) => method === 'PUT').map(({ body }) => body) };
}

test('the credential of an app has exactly these rights', async () => {
  const { code, error, bodies } = await exportWith('-app=shop -namespace=team');
  expect([code, error]).toEqual([0, expect.not.stringContaining('can also change others')]);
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
