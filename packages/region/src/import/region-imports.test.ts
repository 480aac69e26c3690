import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { NODE_POOL_WIRE } from '@steppe/domain';
import { decodeAuthMethodChange } from '@steppe/domain/internal';
import { ACL_TOKENS, AUTH_METHODS, IMPORT_RECORDS, NODE_POOLS, VARIABLES } from '@steppe/state/internal';
import { AuthMethods } from '../auth-methods/auth-methods.js';
import { openSecrets } from '../auth-methods/method-secrets.js';
import { schedulerConfiguration } from '../scheduling/scheduling-state-view.js';
import { ImportingRegion } from '../testing/importing-region.js';
import { readVariable } from '../variables/change-variable.js';
import { Variables } from '../variables/variables.js';

let region: ImportingRegion;
beforeEach(async () => {
  region = new ImportingRegion();
  await region.start();
});
afterEach(() => region.stop());

const uuid = (digit: number) => `${digit}`.repeat(8) + '-0000-4000-8000-000000000000';
const TOKEN = { AccessorID: uuid(1), SecretID: uuid(2), Type: 'management', CreateTime: '2026-01-01T00:00:00Z' };

describe('a variable', () => {
  const key = { namespace: 'default', path: 'db' };
  const always = { checkIndex: undefined, lockId: '' };
  const variable = (password: string, ModifyIndex: number) => ({
    Namespace: 'default',
    Path: 'db',
    Items: { password },
    ModifyIndex,
  });
  const stored = () => {
    const snapshot = region.state.snapshot();
    const row = snapshot.get(VARIABLES, 'default/db');
    return row && readVariable(snapshot, row).items['password'];
  };
  const HERE = {
    untouched: async () => undefined,
    changed: () => new Variables(region).put({ ...key, items: { password: 'ours' } }, always),
    deleted: () => new Variables(region).delete(key, always),
  };

  test.each([
    ['untouched', 'first', false, 'unchanged', 'first'],
    ['untouched', 'second', false, 'updated', 'second'],
    ['changed', 'first', false, 'unchanged', 'ours'],
    ['changed', 'second', false, 'conflict', 'ours'],
    ['changed', 'ours', false, 'unchanged', 'ours'],
    ['changed', 'first', true, 'updated', 'first'],
    ['deleted', 'first', false, 'unchanged', undefined],
    ['deleted', 'second', false, 'conflict', undefined],
    ['deleted', 'first', true, 'created', 'first'],
  ] as const)(
    'that is %s here and %s on Nomad, with overwrite %s, is %s',
    async (here, there, overwrite, outcome, value) => {
      await region.import('variables', variable('first', 1));
      await HERE[here]();
      const result = await region.import('variables', variable(there, there === 'first' ? 1 : 2), overwrite);
      expect([result.outcome, stored()]).toEqual([outcome, value]);
    },
  );

  test('that both sides have created is a conflict', async () => {
    await HERE.changed();
    expect([(await region.import('variables', variable('first', 1))).outcome, stored()]).toEqual(['conflict', 'ours']);
  });

  test('leaves a record that does not depend on its items', async () => {
    const revision = async (password: string) => {
      await region.import('variables', variable(password, 1), true);
      return region.state.snapshot().rows(IMPORT_RECORDS)[0]?.revision;
    };
    expect([await revision('first'), stored()]).toEqual([await revision('second'), 'first']);
  });
});

test.each([
  ['created', 'node { policy = "read" }\nunknown { policy = "read" }'],
  ['refused', 'namespace { policy = "read" }'],
  ['refused', 'namespace "a" { variables { path "/a" { capabilities = ["read"] } } }'],
])('a policy that only earlier versions of Nomad accept is %s: %s', async (outcome, Rules) => {
  expect(await region.import('acl-policies', { Name: 'old', Rules })).toMatchObject({ outcome });
});

describe('a token', () => {
  test('keeps its IDs and an expiry beyond the limit of the region', async () => {
    await region.import('acl-tokens', { ...TOKEN, ExpirationTime: '2036-01-01T00:00:00Z' });
    const token = region.state.snapshot().get(ACL_TOKENS, uuid(1));
    expect([token?.secretId.reveal(), token?.expirationTimeNs]).toEqual([
      uuid(2),
      BigInt(Date.UTC(2036, 0)) * 1_000_000n,
    ]);
  });

  test('with the secret of another one is the same only if both are management tokens', async () => {
    await region.import('acl-tokens', TOKEN);
    expect((await region.import('acl-tokens', { ...TOKEN, AccessorID: uuid(3) })).outcome).toBe('unchanged');
    const client = { ...TOKEN, AccessorID: uuid(3), Type: 'client', Policies: ['read'] };
    expect(await region.import('acl-tokens', client)).toMatchObject({ reason: 'token secret is already in use' });
    expect(region.state.snapshot().count(ACL_TOKENS)).toBe(1);
  });

  test('is refused without quoting a malformed secret', async () => {
    const result = await region.import('acl-tokens', { ...TOKEN, SecretID: 'sesame' });
    expect(result).toEqual({ key: uuid(1), outcome: 'refused', reason: expect.not.stringContaining('sesame') });
  });

  test.each([
    [{ aclEnabled: false }, 'ACLs are disabled on Steppe'],
    [{ authoritativeRegion: 'east' }, 'it is replicated from region east: import it there'],
  ])('is refused by a region with %j', async (options, reason) => {
    const other = new ImportingRegion(options);
    await other.start();
    expect(await other.import('acl-tokens', { ...TOKEN, Global: true })).toMatchObject({ outcome: 'refused', reason });
    await other.stop();
  });
});

test('an auth method lacks its secret until that is set, and then keeps it', async () => {
  const method = (OIDCClientSecret: string) => ({
    Name: 'sso',
    Type: 'OIDC',
    TokenLocality: 'local',
    MaxTokenTTL: '1h',
    Config: { OIDCDiscoveryURL: 'https://id.example.com', OIDCClientID: 'steppe', OIDCClientSecret },
  });
  const secret = () =>
    openSecrets(region.state.snapshot(), region.state.snapshot().rows(AUTH_METHODS)[0]!)?.clientSecret;
  const omissions = [expect.stringMatching(/^OIDCClientSecret/)];
  expect(await region.import('auth-methods', method('redacted'))).toMatchObject({ outcome: 'created', omissions });
  expect(await region.import('auth-methods', method('redacted'))).toMatchObject({ outcome: 'unchanged', omissions });
  expect(secret()).toBe('');
  await new AuthMethods({ minTtlNs: 0n, maxTtlNs: 10n ** 15n }, region).upsert(
    decodeAuthMethodChange(method('sesame')),
  );
  expect(await region.import('auth-methods', method('redacted'), true)).toMatchObject({ omissions: [] });
  expect(secret()).toBe('sesame');
});

test('a pool that a node has created gets the settings of Nomad', async () => {
  await region.state.transact((tx) => tx.put(NODE_POOLS, { ...NODE_POOL_WIRE.empty, name: 'edge' }));
  expect((await region.import('node-pools', { Name: 'edge', Description: 'Shops' })).outcome).toBe('updated');
});

test('a frozen Nomad does not freeze the region', async () => {
  const given = { SchedulerAlgorithm: 'spread', PauseEvalBroker: true, RejectJobRegistration: true };
  expect((await region.import('scheduler-configuration', given)).omissions).toHaveLength(2);
  expect(schedulerConfiguration(region.state.snapshot())).toMatchObject({
    algorithm: 'spread',
    pauseEvalBroker: false,
    rejectJobRegistration: false,
  });
});
