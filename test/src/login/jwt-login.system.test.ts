import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { detachKeyPair, eventually, OidcProvider } from '@steppe/testing';
import { createHmac, generateKeyPairSync, sign, type KeyObject } from 'node:crypto';
import { secretOf, startServerAgent, type TestAgent } from '../kit/test-agent.js';
import { answer, pem, TLS } from './fixtures.js';
import { inSeconds, LoginApi, outcome } from './login-api.js';

const REFUSED = '401 unable to validate provided token: ';
const UNVERIFIED = `${REFUSED}unable to verify signature of JWT token: `;
const NO_KEY = `${UNVERIFIED}error verifying token signature: no known key successfully validated the token signature`;
const EXPIRED = `${UNVERIFIED}invalid expiration time (exp) claim: token is expired`;
const EARLY = `${UNVERIFIED}invalid not before (nbf) claim: token not yet valid`;
const ALGORITHM = `${UNVERIFIED}invalid algorithm (alg) header parameter: token signed with unexpected algorithm`;

const rsa = detachKeyPair(generateKeyPairSync('rsa', { modulusLength: 2_048 }));
const ec = detachKeyPair(generateKeyPairSync('ec', { namedCurve: 'P-256' }));
const pemOf = (key: KeyObject): string => key.export({ format: 'pem', type: 'spki' }).toString();
const KEYS = { JWTValidationPubKeys: [pemOf(ec.publicKey), pemOf(rsa.publicKey)] };
const SIGNERS = {
  RS256: (data: Buffer) => sign('sha256', data, rsa.privateKey),
  RS512: (data: Buffer) => sign('sha512', data, rsa.privateKey),
  ES256: (data: Buffer) => sign('sha256', data, { key: ec.privateKey, dsaEncoding: 'ieee-p1363' }),
  HS256: (data: Buffer) => createHmac('sha256', pemOf(rsa.publicKey)).update(data).digest(),
  none: () => Buffer.alloc(0),
};

const valid = (): object => ({ sub: 'ci', iat: inSeconds(0), exp: inSeconds(3_600) });

function jwt(claims: object = valid(), alg: keyof typeof SIGNERS = 'RS256'): string {
  const data = [{ alg }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  return `${data}.${SIGNERS[alg](Buffer.from(data)).toString('base64url')}`;
}

let agent: TestAgent;
let api: LoginApi;
let provider: OidcProvider;
beforeAll(async () => {
  agent = await startServerAgent({
    tokens: {},
    settings: { logLevel: 'TRACE', telemetry: { prometheusMetrics: true } },
  });
  api = new LoginApi(agent.url, secretOf('root'));
  provider = await OidcProvider.start({ tls: TLS });
});
afterAll(() => Promise.all([agent.stop(), provider.stop()]));

const attempt = async (config: object, token: string): Promise<string> =>
  outcome(api.logIn(await api.addMethod('JWT', config), token));

test.each(['unknown', 'expired', 'not-a-uuid'])(
  'a JWT yields a working token, also with the token %s',
  async (token) => {
    const AuthMethodName = await api.addMethod('JWT', KEYS);
    const body = JSON.stringify({ AuthMethodName, LoginToken: `${jwt()}\n` });
    const reply = await agent.request('/v1/acl/login', { method: 'POST', token, body });
    expect(reply.json()).toMatchObject({ Name: `JWT-${AuthMethodName}`, ExpirationTTL: '10m0s', Global: false });
    expect([reply.headers.get('X-Nomad-Index'), reply.headers.get('Cache-Control')]).toEqual(['0', 'no-store']);
    const { SecretID } = reply.json() as { SecretID: string };
    expect((await agent.request('/v1/agent/self', { token: SecretID })).status).toBe(200);
  },
);

test('max_logins_per_subject limits each subject, and deleting the method ends its logins', async () => {
  const limited = await startServerAgent({ tokens: {}, settings: { acl: { maxLoginsPerSubject: 2 } } });
  try {
    const logins = new LoginApi(limited.url, secretOf('root'));
    const [first, second] = [await logins.addMethod('JWT', KEYS), await logins.addMethod('JWT', KEYS)];
    const logIn = async (AuthMethodName: string, sub: string): Promise<string> => {
      const body = { AuthMethodName, LoginToken: jwt({ ...valid(), sub }) };
      return (await logins.write<{ SecretID: string }>('/v1/acl/login', body)).SecretID;
    };
    const own = await logIn(first, 'ci');
    const tokens = [own, await logIn(first, 'ci'), await logIn(first, 'ann'), await logIn(second, 'ci')];
    expect(await outcome(logins.logIn(first, jwt()))).toMatch(/^429 subject "ci" .*acl.max_logins_per_subject/);
    expect((await limited.request(`/v1/acl/auth-method/${first}`, { method: 'DELETE', token: own })).status).toBe(200);
    const replies = await Promise.all(tokens.map((token) => limited.request('/v1/agent/self', { token })));
    expect(replies.map(({ status }) => status)).toEqual([403, 403, 403, 200]);
  } finally {
    await limited.stop();
  }
});

test('bad requests are refused without quoting their token', async () => {
  expect(await outcome(api.post('login', {}))).toBe(
    '400 invalid login request: 2 errors occurred:\n\t* missing auth method name\n\t* missing login token\n\n',
  );
  expect(await outcome(api.logIn('none', 'x'))).toBe('400 auth-method "none" not found');
  expect(await outcome(api.post('login', { LoginToken: 7 }))).toMatch(/^400 .*LoginToken must be a string/);
  expect(await outcome(api.logIn('none', 'x'.repeat(70_000)))).toMatch(/^413 .* 65536 bytes/);
  const oidc = await api.addMethod('OIDC', provider.methodConfig());
  expect(await outcome(api.logIn(oidc, 'x'))).toBe('400 unsupported auth-method type: OIDC');
  const broken = await agent.request('/v1/acl/login', { method: 'POST', body: '{"LoginToken": eyJhidden}' });
  expect([broken.status, broken.text]).toEqual([400, expect.not.stringContaining('eyJ')]);
});

test('only the keys and asymmetric algorithms of the method are accepted', async () => {
  const all = { ...KEYS, SigningAlgs: ['RS512', 'ES256', 'HS256', 'none'] };
  expect(await attempt(KEYS, jwt(valid(), 'RS512'))).toBe(`${ALGORITHM}; the auth method allows [RS256]`);
  expect(await attempt(all, jwt(valid(), 'RS512'))).toBe('ok');
  expect(await attempt(all, jwt(valid(), 'ES256'))).toBe('ok');
  for (const alg of ['RS256', 'HS256', 'none'] as const) {
    expect(await attempt(all, jwt(valid(), alg))).toContain(ALGORITHM);
  }
  expect(await attempt(KEYS, await provider.sign({ ...valid() }))).toBe(NO_KEY);
  expect(await attempt(KEYS, 'a.b.c')).toBe(
    `${UNVERIFIED}error verifying token signature: the token is not a signed JWT`,
  );
  const weak = pemOf(generateKeyPairSync('rsa', { modulusLength: 1_024 }).publicKey);
  expect(await attempt({ JWTValidationPubKeys: [weak] }, jwt())).toBe(`${NO_KEY}; RSA keys need at least 2048 bits`);
  expect(await attempt({ JWTValidationPubKeys: ['x'] }, jwt())).toContain(
    `${REFUSED}unable to parse public key for JWT auth: JWTValidationPubKeys[0]`,
  );
});

test('one of the bound audiences and issuers must match', async () => {
  const bound = { ...KEYS, BoundAudiences: ['a', 'b'], BoundIssuer: ['i', 'j'] };
  expect(await attempt(bound, jwt({ ...valid(), aud: ['x', 'b'], iss: 'j' }))).toBe('ok');
  expect(await attempt(bound, jwt({ ...valid(), aud: 'a', iss: 'x' }))).toBe(`${REFUSED}invalid JWT issuer: x`);
  expect(await attempt(bound, jwt({ ...valid(), aud: 'ab', iss: 'i' }))).toBe(
    `${UNVERIFIED}invalid audience (aud) claim: audience claim does not match any expected audience`,
  );
});

test.each([
  [{ exp: -600 }, {}, EXPIRED],
  [{ exp: -600 }, { ClockSkewLeeway: '1h' }, 'ok'],
  [{ exp: -600 }, { ExpirationLeeway: '1h' }, EXPIRED],
  [{ exp: -1 }, { ClockSkewLeeway: '-1s' }, EXPIRED],
  [{ nbf: 30, exp: 3_600 }, {}, 'ok'],
  [{ nbf: 600 }, {}, EARLY],
  [{ nbf: 600 }, { ClockSkewLeeway: '1h' }, 'ok'],
  [{ iat: 600 }, {}, `${UNVERIFIED}invalid issued at (iat) claim: token issued in the future`],
  [{ iat: -300 }, {}, EXPIRED],
  [{ iat: -300 }, { ExpirationLeeway: '1h' }, 'ok'],
  [{ exp: 3_600 }, { NotBeforeLeeway: '10m' }, EARLY],
  [{}, {}, `${UNVERIFIED}no issued at (iat), not before (nbf), or expiration time (exp) claims in token`],
])('the times %j with %j', async (offsets, leeways, expected) => {
  const times = Object.entries<number>(offsets).map(([name, offset]) => [name, inSeconds(offset)] as const);
  expect(await attempt({ ...KEYS, ...leeways }, jwt(Object.fromEntries(times)))).toBe(expected);
});

test('a JWT with only an expiry is valid until then, and that must be a number', async () => {
  expect(await attempt(KEYS, jwt({ exp: inSeconds(3_600) }))).toBe('ok');
  expect(await attempt(KEYS, jwt({ ...valid(), exp: 'never' }))).toBe(`${UNVERIFIED}invalid exp claim: not a number`);
});

describe.each([
  ['JWKSURL', (ca: string) => ({ JWKSURL: `${provider.issuer}/jwks`, JWKSCACert: ca })],
  ['OIDCDiscoveryURL', (ca: string) => ({ OIDCDiscoveryURL: provider.issuer, DiscoveryCaPem: [ca] })],
])('keys from %s', (_, configWith) => {
  test('need the right CA', async () => {
    const token = await provider.sign({ ...valid() });
    expect(await attempt(configWith(TLS.ca), token)).toBe('ok');
    for (const ca of ['', pem('stranger')]) {
      expect(await attempt(configWith(ca), token)).toMatch(/^401 .*fetching keys: https:.*certificate/);
    }
  });

  test('are cached, and fetched again for a rotated key', async () => {
    const method = await api.addMethod('JWT', configWith(TLS.ca));
    const old = await provider.sign({ ...valid() });
    provider.requests.length = 0;
    const first = await Promise.all(Array.from({ length: 8 }, () => outcome(api.logIn(method, old))));
    expect(new Set(first)).toEqual(new Set(['ok']));
    expect(provider.requests.filter((path) => path === '/jwks')).toHaveLength(1);
    await provider.rotateKeys();
    expect(await outcome(api.logIn(method, await provider.sign({ ...valid() })))).toBe('ok');
    expect(await outcome(api.logIn(method, old))).toBe(NO_KEY);
  });
});

test('a JWT method tries all its sources of keys, also if one fails', async () => {
  const config = { ...KEYS, JWKSURL: 'ftp://keys', OIDCDiscoveryURL: provider.issuer, DiscoveryCaPem: [TLS.ca] };
  expect(await attempt(config, jwt())).toBe('ok');
  expect(await attempt(config, await provider.sign({ ...valid() }))).toBe('ok');
});

test.each([
  ['the response has the status 503', answer(503, 'busy')],
  ['the response is not a JSON object', answer(200, '<html>')],
  ['the response is not a key set', answer(200, { keys: 7 })],
  ['the response is larger than 1 MiB', answer(200, ' '.repeat(2_000_000))],
  ['more than 3 redirects', answer(302, '', { Location: '/keys' })],
  ['the redirect has no HTTPS URL', answer(302, '', { Location: 'http://127.0.0.1/jwks' })],
  ['no known key', answer(200, { keys: [null, 7, { kty: 'oct', k: 'AAAA' }, { kty: 'RSA' }] })],
])('a bad key set is reported: %s', async (cause, interceptor) => {
  provider.interceptors.set('/keys', interceptor);
  const result = await attempt({ JWKSURL: `${provider.issuer}/keys?key=hidden`, JWKSCACert: TLS.ca }, jwt());
  expect(result).toContain(`${UNVERIFIED}error verifying token signature: `);
  expect(result).toContain(cause);
  expect(result).not.toContain('hidden');
});

test('VerboseLogging shows claims, but no credentials', async () => {
  const token = jwt({ ...valid(), team: 'shown-team', access_token: 'hidden-value', nested: [jwt()] });
  const logged = (): string => agent.log.join('');
  await attempt(KEYS, token);
  expect(logged()).not.toContain('shown-team');
  await attempt({ ...KEYS, VerboseLogging: true }, token);
  await eventually(() => expect(logged()).toContain('shown-team'));
  expect(logged()).not.toMatch(/hidden|eyJ/);
});

test('logins are counted by method and result', async () => {
  const method = await api.addMethod('JWT', KEYS);
  await Promise.all([api.logIn(method, jwt()), api.logIn(method, 'x'), api.logIn('made-up', 'x')]);
  const { text } = await agent.request('/v1/metrics?format=prometheus', { token: 'root' });
  const lines = text.split('\n').filter((line) => line.startsWith('nomad_nomad_acl_logins{') && line.includes(method));
  expect(lines.map((line) => /result="(\w+)".* 1$/.exec(line)?.[1] ?? '').toSorted()).toEqual(['failed', 'ok']);
  expect(text).toContain('nomad_nomad_acl_login_seconds');
  expect(text).not.toContain('made-up');
});
