import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { decodeAclPolicy, decodeAclRole, decodeAclToken } from '@steppe/domain';
import { decodeAuthMethodChange, decodeBindingRuleChange, secretsOf } from '@steppe/domain/internal';
import {
  ACL_POLICIES,
  ACL_ROLES,
  ACL_TOKENS,
  AUTH_METHODS,
  BINDING_RULES,
  imageOf,
  imagePieces,
  SIGNING_KEYS,
} from '@steppe/state/internal';
import { AclTokens } from '../acl/acl-tokens.js';
import type { ReplicaDeps } from '../replication/replica.js';
import { RegionFixture } from '../testing/region-fixture.js';
import { AuthMethodReplica, sharedAuthItems, type SharedAuthItem } from './auth-method-replica.js';
import { AuthMethods } from './auth-methods.js';
import { BindingRules } from './binding-rules.js';
import { LoginTokens } from './login-tokens.js';
import type { Claims } from './mapped-claims.js';
import { rekeyMethods } from './method-secrets.js';

const HOUR_NS = 3_600_000_000_000n;
const LIMITS = { minTtlNs: HOUR_NS / 60n, maxTtlNs: 24n * HOUR_NS, maxPerSubject: 10 };
const SECRET = 'open sesame, open sesame, open sesame';
const CONFIG = {
  OIDCDiscoveryURL: 'https://idp.test',
  OIDCClientID: 'steppe',
  OIDCClientSecret: SECRET,
  AllowedRedirectURIs: ['http://localhost:4649/oidc/callback'],
  ClaimMappings: { team: 'team', '/deep/x': 'x' },
  ListClaimMappings: { groups: 'groups' },
};
const METHOD = { Name: 'sso', Type: 'OIDC', TokenLocality: 'local', MaxTokenTTL: '2h', Config: CONFIG };

let region: RegionFixture;
let logins: LoginTokens;
beforeEach(async () => {
  region = new RegionFixture({ isScheduling: false });
  await region.start();
  await region.keys.rotate();
  logins = new LoginTokens({ ...LIMITS, isAuthoritative: true }, region);
  await region.state.transact((tx) => {
    for (const Name of ['admin', 'team-eng', 'read']) tx.put(ACL_POLICIES, decodeAclPolicy({ Name }));
    tx.put(ACL_ROLES, decodeAclRole({ ID: 'id-of-ops', Name: 'ops', Policies: [{ Name: 'read' }] }));
  });
  await putMethod(METHOD);
});
afterEach(() => region.stop());

const putMethod = (body: object) =>
  new AuthMethods(LIMITS, region).upsert(decodeAuthMethodChange({ Name: 'sso', ...body }));
const putConfig = (changes: object) => putMethod({ Config: { ...CONFIG, ...changes } });
const putRule = (body: object) =>
  new BindingRules(region).upsert(decodeBindingRuleChange({ AuthMethod: 'sso', BindType: 'policy', ...body }));
const login = async (claims: Claims) => (await logins.issue(logins.method('sso')!, claims)).value;
const storedSecret = (service = logins): string => secretsOf(service.method('sso')!.config).clientSecret;
const storedText = ({ state }: RegionFixture): string =>
  JSON.stringify([...imageOf(state.index, imagePieces(state.snapshot())).tables]);

test('the last management token stays, unless a login can create another', async () => {
  const tokens = new AclTokens(LIMITS, region);
  const refusal = { code: 'ACL_LAST_MANAGEMENT_TOKEN' };
  const expired = decodeAclToken({ AccessorID: 'old', SecretID: 'old', Type: 'management' });
  await region.state.transact((tx) => tx.put(ACL_TOKENS, { ...expired, expirationTimeNs: 1n }));
  const create = async () => (await tokens.upsert(decodeAclToken({ Type: 'management' }))).value;
  const [first, last] = [await create(), await create()];
  await tokens.delete(first.accessorId);
  await expect(tokens.delete(last.accessorId)).rejects.toMatchObject(refusal);
  await expect(tokens.upsert({ ...last, type: 'client', policies: ['read'] })).rejects.toMatchObject(refusal);
  await putRule({ BindType: 'management' });
  await tokens.delete(last.accessorId);
  await login({ sub: 'ann' });
  await expect(new AuthMethods(LIMITS, region).delete('sso')).rejects.toMatchObject(refusal);
});

describe('the last lasting way to administer a region', () => {
  const refusal = { code: 'ACL_LAST_MANAGEMENT_TOKEN' };
  const create = async (body: object = {}): Promise<string> =>
    (await new AclTokens(LIMITS, region).upsert(decodeAclToken({ Type: 'management', ...body }))).value.accessorId;
  const revoke = (accessorId: string): Promise<unknown> => new AclTokens(LIMITS, region).delete(accessorId);
  const ADMINS = { BindType: 'management', Selector: 'admins in list.groups' };

  test('is not a token that will expire, which may itself be deleted', async () => {
    const [lasting, expiring] = [await create(), await create({ ExpirationTTL: '1h' })];
    await expect(revoke(lasting)).rejects.toMatchObject(refusal);
    await revoke(expiring);
  });

  test('may be missing already, and then the last token that will expire stays', async () => {
    const [first, last] = [await create({ ExpirationTTL: '1h' }), await create({ ExpirationTTL: '1h' })];
    await revoke(first);
    await expect(revoke(last)).rejects.toMatchObject(refusal);
  });

  test.each<[string, (ID: string) => Promise<unknown>]>([
    ['its deletion', (ID) => new BindingRules(region).delete(ID)],
    ['another bind type', (ID) => putRule({ ID, BindName: 'read' })],
    ['a selector that tests an unmapped claim', (ID) => putRule({ ID, ...ADMINS, Selector: 'admins in list.teams' })],
    ['the deletion of its method', () => new AuthMethods(LIMITS, region).delete('sso')],
    ['the loss of the mapping that it tests', () => putConfig({ ListClaimMappings: {} })],
  ])('can be a rule, which refuses %s until there is another', async (_, write) => {
    const { id } = (await putRule(ADMINS)).value;
    await create({ ExpirationTTL: '1h' });
    await expect(write(id)).rejects.toMatchObject(refusal);
    await putRule({ ID: id, ...ADMINS, Selector: 'owners in list.groups' });
    await putConfig({ OIDCScopes: ['groups'] });
    await create();
    await write(id);
  });

  test('survives the deletion of a token and of a method at once', async () => {
    await putRule(ADMINS);
    const results = await Promise.allSettled([revoke(await create()), new AuthMethods(LIMITS, region).delete('sso')]);
    expect(results.map(({ status }) => status).toSorted()).toEqual(['fulfilled', 'rejected']);
  });
});

describe('the secrets of a method', () => {
  test('are encrypted with a root key, which stays until they are encrypted again', async () => {
    expect(storedText(region)).toContain('idp.test');
    expect(storedText(region)).not.toContain('sesame');
    const { keyId, hash } = region.state.snapshot().get(AUTH_METHODS, 'sso')!;
    await region.keys.rotate();
    await expect(region.keys.remove(keyId, { force: true })).rejects.toThrow('root key in use');
    await rekeyMethods(keyId, region.state);
    await region.keys.remove(keyId, { force: true });
    expect([storedSecret(), logins.method('sso')?.hash]).toEqual([SECRET, hash]);
  });

  test('can be written again if their root key is lost', async () => {
    await region.state.transact((tx) => tx.delete(SIGNING_KEYS, tx.get(AUTH_METHODS, 'sso')!.keyId));
    await region.keys.rotate();
    expect(() => logins.method('sso')).toThrow('the secrets of auth method "sso" cannot be decrypted');
    await expect(putMethod({ Default: true })).rejects.toThrow('no readable secret is stored');
    await putConfig({});
    expect(storedSecret()).toBe(SECRET);
  });

  test('are kept if `redacted` is written back, but only for the same provider and client', async () => {
    await putConfig({ OIDCClientSecret: 'redacted', OIDCScopes: ['groups'] });
    await putMethod({ MaxTokenTTL: '1h' });
    expect(storedSecret()).toBe(SECRET);
    for (const change of [{ OIDCDiscoveryURL: 'https://other.test' }, { OIDCClientID: 'other' }]) {
      await expect(putConfig({ OIDCClientSecret: 'redacted', ...change })).rejects.toThrow(
        'OIDCClientSecret is "redacted", but OIDCDiscoveryURL or OIDCClientID has changed',
      );
    }
    const copy = { ...METHOD, Name: 'copy', Config: { ...CONFIG, OIDCClientSecret: 'redacted' } };
    await expect(putMethod(copy)).rejects.toThrow('no readable secret is stored');
  });

  test('change the hash, which an identical write does not', async () => {
    const { hash, modifyIndex } = logins.method('sso')!;
    expect((await putMethod(METHOD)).value).toMatchObject({ hash, modifyIndex });
    expect((await putConfig({ OIDCClientSecret: 'other' })).value.hash).not.toBe(hash);
  });
});

test.each([
  [{ KeySource: 'x' }, 'KeySource must be one of nomad, private_key, client_secret'],
  [{ KeySource: 'nomad', KeyAlgorithm: 'RS512' }, 'KeyAlgorithm must be one of RS256'],
  [{ KeySource: 'nomad', ExtraHeaders: { kid: 'x' } }, 'ExtraHeaders must not set kid'],
  [{ KeySource: 'client_secret', KeyAlgorithm: 'HS512' }, 'HS512 requires an OIDCClientSecret of at least 64 bytes'],
  [{ KeySource: 'private_key' }, 'requires PrivateKey'],
  [{ KeySource: 'private_key', PrivateKey: { PemKey: 'x', KeyID: 'k' } }, 'PemKey is not an unencrypted RSA'],
  [{ KeySource: 'private_key', PrivateKey: { PemKeyFile: '/k' } }, 'exactly one of KeyID, PemCert and PemCertFile'],
  [{ KeySource: 'private_key', PrivateKey: { PemKeyFile: 'k', KeyID: 'k' } }, 'must be absolute paths'],
  [{ KeySource: 'private_key', PrivateKey: { PemCert: '-----BEGIN PRIVATE KEY-----' } }, 'only PemKey may contain'],
])('the client assertion %j is refused', async (OIDCClientAssertion, problem) => {
  await expect(putConfig({ OIDCClientAssertion })).rejects.toThrow(problem);
});

test('an update keeps the fields that it omits, including Selector and Default', async () => {
  await new AclTokens(LIMITS, region).upsert(decodeAclToken({ Type: 'management' }));
  await putMethod({ Default: true });
  expect((await putMethod({ MaxTokenTTL: '1h' })).value).toMatchObject({ isDefault: true, type: 'OIDC' });
  expect((await putMethod({ Default: false })).value).toMatchObject({ isDefault: false, maxTokenTtlNs: HOUR_NS });
  const { id: ID } = (await putRule({ Description: 'd', Selector: 'value.team == eng', BindName: 'read' })).value;
  expect((await putRule({ ID, BindType: 'management' })).value).toMatchObject({
    description: 'd',
    selector: 'value.team == eng',
    bindName: '',
  });
  expect(await putRule({ ID, Selector: '', BindName: 'read' })).toMatchObject({
    value: { selector: '' },
    warnings: ['the selector was removed, so the rule now matches everybody who can log in'],
  });
});

test('a new method does not inherit the rules of a deleted namesake', async () => {
  const { value: rule } = await putRule({ BindName: 'admin' });
  await region.state.transact((tx) => {
    for (let n = 0; n < 150; n += 1) tx.put(BINDING_RULES, { ...rule, id: `copy-${n}` });
  });
  await new AuthMethods(LIMITS, region).delete('sso');
  await expect(putMethod({ ...METHOD, Type: 'x' })).rejects.toThrow('invalid token type');
  expect(region.state.snapshot().count(BINDING_RULES)).toBe(151);
  expect((await putMethod(METHOD)).warnings).toEqual([
    'binding rules of a deleted method of this name were deleted: 151',
  ]);
  await expect(login({})).rejects.toThrow('no role or policy bindings matched');
});

test('a misspelt Selector is refused, and other likely mistakes get warnings', async () => {
  await expect(putRule({ Selecter: 'value.team == eng', BindName: 'read' })).rejects.toThrow('unknown key "Selecter"');
  expect((await putRule({ BindName: '${value.team}' })).warnings).toEqual([
    'without a selector, the rule matches everybody who can log in',
    'without a prefix, a claim can name any policy',
  ]);
  expect(
    (await putRule({ Selector: 'value.team == eng', BindType: 'role', BindName: 'read', Note: '' })).warnings,
  ).toEqual(['the key "Note" of the rule is unknown and ignored', 'the role "read" does not exist']);
  const config = { SigningAlgs: ['HS256'], OIDCDiscoveryURL: 'https://idp.test/.well-known/openid-configuration' };
  expect((await putConfig(config)).warnings).toEqual([
    expect.stringContaining('"HS256" in SigningAlgs'),
    expect.stringContaining('must be the issuer'),
  ]);
});

test.each([
  ['BoundAudience', 'BoundAudiences'],
  ['bound_audiences', 'BoundAudiences'],
  ['BoundAdiences', 'BoundAudiences'],
  ['Audience', 'BoundAudiences'],
  ['BoundIssuers', 'BoundIssuer'],
  ['issuer', 'BoundIssuer'],
])('a JWT method with %s is refused unless it has %s', async (key, field) => {
  const Config = { JWKSURL: 'https://idp.test/keys', [key]: ['x'] };
  await expect(putMethod({ Type: 'JWT', Config })).rejects.toThrow(`unknown key "${key}" and no ${field}`);
  expect(logins.method('sso')?.type).toBe('OIDC');
  const { warnings } = await putMethod({ Type: 'JWT', Config: { ...Config, [field]: ['x'] } });
  expect(warnings).toContain(`the key "${key}" of Config is unknown and ignored`);
});

test('a token has a name even if its user lacks the claim for it', async () => {
  await putMethod({ TokenNameFormat: '${value.team}' });
  await putRule({ BindName: 'read' });
  expect((await login({})).name).toBe('OIDC-sso');
});

test('a name that is not mapped gets a warning, and matches nobody', async () => {
  const { warnings, value } = await putRule({ Selector: 'value.taem != "guests"', BindName: 'admin' });
  expect(warnings).toEqual(['a test in the selector never matches: value.taem is not mapped by the auth method']);
  await expect(login({ team: 'eng' })).rejects.toThrow('no role or policy bindings matched');
  await putRule({ ID: value.id, Selector: 'value.team != "guests"' });
  expect((await login({ team: 'eng' })).policies).toEqual(['admin']);
  expect((await putConfig({ ClaimMappings: {}, BoundAudience: ['x'] })).warnings).toEqual([
    'the key "BoundAudience" of Config is unknown and ignored',
    `binding rule ${value.id}: a test in the selector never matches: value.team is not mapped by the auth method`,
  ]);
});

describe('a login', () => {
  test('gets each policy and role that exists once', async () => {
    for (const BindName of ['read', 'read', 'team-${value.team}', 'missing']) await putRule({ BindName });
    await putRule({ BindType: 'role', BindName: 'ops', Selector: 'ops in list.groups and value.x == 7' });
    await putRule({ BindType: 'role', BindName: 'id-of-ops' });
    await putRule({ BindType: 'management', Selector: 'root in list.groups' });
    const token = await login({ team: 'ENG', groups: 'ops', deep: { x: 7 } });
    expect(token).toMatchObject({
      name: 'OIDC-sso',
      type: 'client',
      policies: ['read', 'team-eng'],
      roles: [{ id: 'id-of-ops', name: 'ops' }],
      isGlobal: false,
      expirationTimeNs: token.createTimeNs + 2n * HOUR_NS,
    });
    expect(region.state.snapshot().get(ACL_TOKENS, token.accessorId)).toEqual({
      ...token,
      login: { method: 'sso', subject: '' },
      roles: [{ id: 'id-of-ops', name: '' }],
    });
    expect(await login({ groups: ['root'] })).toMatchObject({ type: 'management', policies: [], roles: [] });
  });

  test('gets nothing from a bind name whose claim is absent or empty', async () => {
    await putRule({ BindName: 'admin${value.team}' });
    for (const claims of [{}, { team: '' }, { team: null }]) {
      await expect(login(claims)).rejects.toThrow('no role or policy bindings matched');
    }
  });

  test.each([
    ['${value.zz}', 'cannot compute "policy" bind name for bind target: 1:3: unknown variable accessed: value.zz'],
    ['${value.team}', 'computed "policy" bind name for bind target is invalid: "a b"'],
  ])('fails with the bind name %s', async (BindName, text) => {
    await putRule({ BindName });
    await expect(login({ team: 'a b' })).rejects.toThrow(text);
  });

  test('gets a token name of bounded length, without control characters', async () => {
    await putRule({ BindName: 'read' });
    await putMethod({ TokenNameFormat: '${auth_method_name}: ${ value.team }' });
    expect((await login({ team: `A\n${'ä'.repeat(500)}` })).name).toBe(`sso: A ${'ä'.repeat(124)}`);
    expect((await putMethod({ TokenNameFormat: '${value.zz}' })).warnings).toHaveLength(1);
    await expect(login({})).rejects.toThrow('failed to generate ACL token name: 1:3: unknown variable accessed');
  });

  test('fails if the method has changed since it verified the claims, and gets the current rules', async () => {
    const verified = logins.method('sso')!;
    await putRule({ BindName: 'read' });
    expect((await logins.issue(verified, {})).value.policies).toEqual(['read']);
    await putConfig({ OIDCClientSecret: 'other' });
    await expect(logins.issue(verified, {})).rejects.toThrow('auth method "sso" changed during the login');
  });

  test('obeys the limits of its region', async () => {
    await putRule({ BindName: 'read' });
    logins = new LoginTokens({ ...LIMITS, maxTtlNs: HOUR_NS, isAuthoritative: false }, region);
    expect((await login({})).expirationTtlNs).toBe(HOUR_NS);
    await putMethod({ TokenLocality: 'global' });
    await expect(login({})).rejects.toThrow('changed during the login');
  });

  test('replaces an expired token of a subject that is at its limit', async () => {
    await putRule({ BindName: 'read' });
    logins = new LoginTokens({ maxTtlNs: HOUR_NS / 3_600n, maxPerSubject: 1, isAuthoritative: true }, region);
    await login({ sub: 'ann' });
    await expect(login({ sub: 'ann' })).rejects.toThrow('subject "ann" has reached the limit');
    await region.clock.advance(2_000);
    const { accessorId } = await login({ sub: 'ann' });
    expect(region.state.snapshot().rows(ACL_TOKENS)).toMatchObject([{ accessorId }]);
  });

  test('fails quickly if its selectors need too much work', async () => {
    await putRule({ Selector: 'any list.groups as g { value.team contains z }', BindName: 'read' });
    const claims = { team: 'a'.repeat(30_000), groups: Array.from({ length: 5_000 }, () => 'g') };
    await expect(login(claims)).rejects.toThrow('need too much work');
  });

  test('logs its mapped claims only with VerboseLogging', async () => {
    await putRule({ BindName: 'read' });
    const claims = { team: 'platform', access_token: 'hidden' };
    await login(claims);
    expect(JSON.stringify(region.logger.lines)).not.toContain('platform');
    await putConfig({ VerboseLogging: true });
    await login(claims);
    expect(JSON.stringify(region.logger.lines)).toContain('platform');
    expect(JSON.stringify(region.logger.lines)).not.toMatch(/hidden|sesame/);
  });
});

describe('deleting a method', () => {
  const deleteAndListTokens = async (): Promise<readonly string[]> => {
    await new AuthMethods(LIMITS, region).delete('sso');
    return region.state
      .snapshot()
      .rows(ACL_TOKENS)
      .map(({ name }) => name);
  };
  const tokenOf = (id: string, body: object) =>
    decodeAclToken({
      AccessorID: id,
      SecretID: id,
      Type: 'management',
      ExpirationTTL: '2h',
      CreateTime: new Date(region.clock.now()).toISOString(),
      ...body,
    });

  test('deletes all its tokens, also changed ones, and no others', async () => {
    await putRule({ BindName: 'read' });
    const tokens = new AclTokens(LIMITS, region);
    await tokens.upsert({ ...(await login({})), name: 'renamed' });
    await tokens.upsert(tokenOf('', { Name: 'OIDC-sso' }));
    await region.state.transact((tx) => {
      for (let n = 0; n < 600; n += 1)
        tx.put(ACL_TOKENS, { ...tokenOf(`${n}`, { Type: 'client' }), login: { method: 'sso', subject: `${n}` } });
    });
    expect(await deleteAndListTokens()).toEqual(['OIDC-sso']);
  });

  test.each([
    ['', { Name: 'OIDC-sso', ExpirationTTL: '1h' }, 0],
    ['', { Name: 'OIDC-sso', ExpirationTTL: '' }, 1],
    ['', { Name: 'OIDC-sso', CreateTime: '1960-01-01T00:00:00Z' }, 1],
    ['sso-${value.team}', { Name: 'sso-eng' }, 0],
    ['sso-${value.team}', { Name: 'sso-eng', ExpirationTTL: '1h' }, 1],
    ['OIDC-sso-${value.team}', { Name: 'OIDC-sso-2' }, 1],
    ['${value.team}', { Name: 'eng' }, 1],
  ])('with the format "%s" and the token %j of unknown origin leaves %d', async (TokenNameFormat, token, left) => {
    await putMethod({ TokenNameFormat });
    await putMethod({ ...METHOD, Name: 'sso-2' });
    await region.state.transact((tx) => tx.put(ACL_TOKENS, tokenOf('old', token)));
    expect(await deleteAndListTokens()).toHaveLength(left);
  });
});

test('another region copies methods and rules, encrypts with its own key, and ignores an incomplete list', async () => {
  const other = new RegionFixture({ isScheduling: false });
  await other.start();
  await other.keys.rotate();
  const items = (): SharedAuthItem[] => [...sharedAuthItems(region.state.snapshot(), region.state.index)];
  const copy = (listed: readonly SharedAuthItem[]): Promise<number> =>
    new AuthMethodReplica(async function* () {
      yield* listed;
    }).copy(
      0,
      { state: other.state, logger: other.logger, source: {} as ReplicaDeps['source'] },
      new AbortController().signal,
    );
  const { value: rule } = await putRule({ BindName: 'read' });
  expect(await copy(items())).toBe(region.state.index);
  expect(storedSecret(new LoginTokens({ ...LIMITS, isAuthoritative: false }, other))).toBe(SECRET);
  expect(storedText(other)).not.toContain('sesame');
  const { index } = other.state;
  await copy(items());
  await expect(copy([])).rejects.toThrow('incomplete');
  expect([other.state.index, other.state.snapshot().rows(BINDING_RULES)[0]?.id]).toEqual([index, rule.id]);
  await new AuthMethods(LIMITS, region).delete('sso');
  await putMethod({ ...METHOD, MaxTokenTTL: '1h' });
  await copy(items());
  expect(other.state.snapshot().rows(AUTH_METHODS)).toMatchObject([{ maxTokenTtlNs: HOUR_NS }]);
  expect(other.state.snapshot().count(BINDING_RULES)).toBe(0);
  await other.stop();
});
