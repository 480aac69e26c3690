import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import { ServerTokenResolver, type AclSource, type ResolvedCaller } from '@steppe/acl';
import { callerLabel, TokenReference } from '@steppe/acl/internal';
import { decodeAclPolicy } from '@steppe/domain';
import type { Authenticator } from '@steppe/extension';
import { RecordingLogger, SimClock } from '@steppe/runtime/simulation';
import type { StateStore } from '@steppe/state';
import { Secret } from '@steppe/values';
import { ForeignTokens } from './foreign-tokens.js';

const TOKEN = 'acme_0123456789_abcdefghij';
const ADA = { name: 'ada', policies: ['agents'] };
const POLICY = decodeAclPolicy({ Name: 'agents', Rules: 'agent { policy = "read" }' });
const KEY = { id: 'key', privateKey: new Secret('private key') };

const source: AclSource = {
  rightsVersion: () => 1,
  allPolicies: () => [],
  policyByName: (name) => (name === POLICY.name ? POLICY : undefined),
  roleById: () => undefined,
  tokenBySecret: () => undefined,
  nodeBySecret: () => undefined,
  leaderSecret: () => undefined,
};
const state = {
  snapshot: () => ({
    tableIndex: () => 1,
    find: () => [KEY],
    get: (_: unknown, id: string) => (id === KEY.id ? KEY : undefined),
  }),
} as unknown as StateStore;

let clock: SimClock;
let logger: RecordingLogger;
beforeEach(() => {
  clock = new SimClock();
  logger = new RecordingLogger();
});

function server(answer: (token: string) => unknown, ...others: readonly Authenticator[]) {
  const authenticate = jest.fn(answer as Authenticator['authenticate']);
  const foreign = new ForeignTokens({
    authenticators: [{ name: 'acme', authenticate }, ...others],
    state,
    clock,
    logger,
  });
  const resolver = new ServerTokenResolver(
    { aclEnabled: true },
    { clock, source, foreignToken: (secret) => foreign.tokenOf(secret) },
  );
  const resolve = async (token: string | Secret = TOKEN): Promise<ResolvedCaller> =>
    resolver.resolve(typeof token === 'string' ? new Secret(token) : token);
  return { authenticate, foreign, resolve };
}

describe('authenticators', () => {
  test('are asked in order, and give the rights of a client token', async () => {
    const caller = await server(() => undefined, { name: 'next', authenticate: () => ADA }).resolve();
    expect([callerLabel(caller), caller.acl.allowAgentRead(), caller.acl.isManagement()]).toEqual([
      'token:next:ada',
      true,
      false,
    ]);
  });

  test('never see the credentials of Steppe', async () => {
    const { authenticate, resolve } = server(() => ADA);
    const uuid = '0123abcd-0000-0000-0000-000000000000';
    const workload = `e30.${Buffer.from('{"nomad_allocation_id":"a"}').toString('base64url')}.c2ln`;
    for (const own of [uuid, uuid.toUpperCase(), workload, TokenReference.of(new Secret(uuid))]) {
      await expect(resolve(own)).rejects.toThrow();
    }
    expect(authenticate).not.toHaveBeenCalled();
  });

  test.each([
    null,
    true,
    'ada',
    {},
    { name: '' },
    { name: 'a\nb' },
    { ...ADA, type: 'management' },
    { ...ADA, expiresAt: 1 },
    { ...ADA, expiresAtMs: Number.NaN },
    { ...ADA, refuse: undefined },
    { name: 'ada', policies: 'agents' },
  ])('fail with the result %j, and no other is asked', async (result) => {
    const { resolve } = server(() => result, { name: 'next', authenticate: () => ADA });
    await expect(resolve()).rejects.toThrow('authenticator "acme" failed');
  });

  test('cannot put a token into the log or into a reply', async () => {
    await expect(
      server((token) => Promise.reject(new Error(`bad "${token.slice(0, 12)}"`))).resolve(),
    ).rejects.toThrow();
    expect(logger.lines).toMatchObject([{ fields: { authenticator: 'acme', error: 'bad "[redacted]"' } }]);
    await expect(server((token) => ({ refuse: `${token} is revoked` })).resolve()).rejects.toThrow(
      'authenticator "acme" refused the token: [redacted] is revoked',
    );
  });

  test('time out, and only so many tokens wait for them', async () => {
    const { authenticate, resolve } = server(() => new Promise(() => undefined));
    const waiting = Promise.allSettled(Array.from({ length: 256 }, (_, n) => resolve(`token-${n}`)));
    await expect(resolve()).rejects.toThrow('too many tokens');
    await clock.advance(4_000);
    expect((await waiting).every(({ status }) => status === 'rejected')).toBe(true);
    expect(authenticate.mock.calls[0]?.[1].signal.aborted).toBe(true);
    authenticate.mockReturnValue(ADA);
    await expect(resolve()).resolves.toMatchObject({ name: 'ada' });
  });

  test('are still asked about a token that they have accepted before, while others flood them', async () => {
    const { resolve } = server((token) => (token === TOKEN ? ADA : new Promise(() => undefined)));
    await resolve();
    await clock.advance(30_000);
    const waiting = Promise.allSettled(Array.from({ length: 256 }, (_, n) => resolve(`token-${n}`)));
    await expect(resolve()).resolves.toMatchObject({ name: 'ada' });
    await clock.advance(4_000);
    await waiting;
  });

  test('link a principal to unreadable roles if one of its roles is not found', async () => {
    const snapshot = () => ({ tableIndex: () => 1, find: () => [], unreadable: () => new Map([['corrupt', {}]]) });
    const foreign = new ForeignTokens({
      authenticators: [{ name: 'acme', authenticate: () => ({ name: 'ada', roles: ['deny-prod'] }) }],
      state: { snapshot } as unknown as StateStore,
      clock,
      logger,
    });
    expect((await foreign.tokenOf(new Secret(TOKEN)))?.roles).toEqual([{ id: 'corrupt', name: 'deny-prod' }]);
  });

  test('need valid and unique names', () => {
    expect(() => server(() => ADA, { name: 'acme', authenticate: () => ADA })).toThrow('share the key "acme"');
    expect(() => server(() => ADA, { name: 'a:b', authenticate: () => ADA })).toThrow('"a:b" must match');
  });
});

describe('a result', () => {
  test('is shared and cached for 30 seconds, for exactly that token', async () => {
    const { authenticate, resolve } = server((token) => (token === TOKEN ? ADA : undefined));
    await Promise.all([resolve(), resolve()]);
    await clock.advance(29_999);
    await resolve();
    expect(authenticate).toHaveBeenCalledTimes(1);
    await expect(resolve(TOKEN.toUpperCase())).rejects.toThrow('not a UUID and not a signed token');
    authenticate.mockReturnValue({ refuse: 'revoked' });
    await clock.advance(1);
    await expect(resolve()).rejects.toThrow('revoked');
  });

  test('ends at its expiry', async () => {
    const expiresAtMs = clock.now() + 5_000;
    const { resolve } = server(() => ({ ...ADA, expiresAtMs }));
    await resolve();
    await clock.advance(5_001);
    await expect(resolve()).rejects.toThrow('ACL token expired');
  });
});

test('a reference hides the token, resolves on any server, and is no credential', async () => {
  const text =
    server(() => ADA)
      .foreign.referenceTo(new Secret(TOKEN))
      ?.reveal() ?? '';
  expect(text + Buffer.from(text.split(':')[2] ?? '', 'base64url').toString()).not.toContain(TOKEN);
  const { resolve } = server((token) => (token === TOKEN ? ADA : undefined));
  await expect(resolve(TokenReference.orSecret(text))).resolves.toMatchObject({ name: 'ada' });
  await expect(resolve(text)).rejects.toThrow('not a UUID');
  for (const changed of [text.slice(0, -4), text.replace(':key:', ':other:'), text.replace(/:[^:]*$/, ':')]) {
    await expect(resolve(TokenReference.orSecret(changed))).rejects.toThrow('Permission denied');
  }
});
