import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory, detachKeyPair, eventually, OidcProvider } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { createHash, generateKeyPairSync, X509Certificate } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { secretOf, startServerAgent, type TestAgent } from '../kit/test-agent.js';
import { answer, DISCOVERY, pem, pemPath, TLS } from './fixtures.js';
import { authUrlOf, inSeconds, LoginApi, outcome, REDIRECT } from './login-api.js';

const EXCHANGE = '500 failed to exchange token with provider: ';
const UNKNOWN = '500 no OIDC request found for client nonce: ';
const SECRET = 'another-secret-that-is-long-enough-for-every-hash-0123456789-0123456789';
const { publicKey, privateKey } = detachKeyPair(generateKeyPairSync('rsa', { modulusLength: 2_048 }));
const PemKey = privateKey.export({ format: 'pem', type: 'pkcs8' }).toString();
const directory = createTempDirectory();
const GOSSIP = { gossipProfile: 'local', enabled: true, bootstrapExpect: 1, authoritativeRegion: 'global' };

let agent: TestAgent;
let api: LoginApi;
let provider: OidcProvider;
let method: string;
beforeAll(async () => {
  agent = await startServerAgent({ tokens: {}, settings: { logLevel: 'TRACE', server: GOSSIP } });
  api = new LoginApi(agent.url, secretOf('root'));
  const rootKeys = await eventually(async () => {
    const keys = (await agent.request('/.well-known/jwks.json')).json() as { keys: object[] };
    expect(keys.keys).toHaveLength(1);
    return keys;
  });
  const jwks = { keys: [{ ...publicKey.export({ format: 'jwk' }), kid: 'own' }] };
  const clients = [
    { client_id: 'public', token_endpoint_auth_method: 'none' },
    { client_id: 'hmac', client_secret: SECRET, token_endpoint_auth_method: 'client_secret_jwt' },
    { client_id: 'key', jwks, token_endpoint_auth_method: 'private_key_jwt' },
    { client_id: 'root', jwks: rootKeys, token_endpoint_auth_method: 'private_key_jwt' },
  ];
  provider = await OidcProvider.start({ tls: TLS, clients });
  method = await addMethod();
});
afterEach(() => {
  provider.interceptors.clear();
  provider.editIdToken = undefined;
});
afterAll(async () => {
  await Promise.all([agent.stop(), provider.stop()]);
});

const addMethod = (config: object = {}, options: Parameters<LoginApi['addMethod']>[2] = {}): Promise<string> =>
  api.addMethod('OIDC', { ...provider.methodConfig(REDIRECT), ...config }, options);

const attempt = async (config: object, Selector = ''): Promise<string> =>
  outcome(api.logInAt(provider, await addMethod(config, { Selector })));

describe('auth-url', () => {
  test('names client, scopes, nonce, redirect and challenge', async () => {
    const parameters = Object.fromEntries(authUrlOf(await api.begin(method)).searchParams);
    expect(parameters).toEqual({
      client_id: 'steppe',
      code_challenge: expect.stringMatching(/^[\w-]{43}$/),
      code_challenge_method: 'S256',
      nonce: 'nonce',
      redirect_uri: REDIRECT,
      response_type: 'code',
      scope: 'openid profile email groups',
      state: expect.stringMatching(/^st_[0-9a-z]+$/),
    });
    const plain = await addMethod({ OIDCEnablePKCE: false });
    expect(authUrlOf(await api.begin(plain)).searchParams.has('code_challenge')).toBe(false);
    expect(await outcome(api.logInAt(provider, plain))).toBe('ok');
  });

  test('a repeated nonce begins another login', async () => {
    const first = await api.callback(provider, method, { ClientNonce: 'same' });
    const second = await api.callback(provider, method, { ClientNonce: 'same' });
    expect(second.State).not.toBe(first.State);
    // The state determines the verifier.
    expect(await outcome(api.complete({ ...first, State: second.State }))).toContain('invalid_grant');
    expect([await outcome(api.complete(second)), await outcome(api.complete(first))]).toEqual(['ok', 'ok']);
  });

  test('redirect URIs must match exactly, except for loopback ports', async () => {
    const name = await addMethod({ AllowedRedirectURIs: [REDIRECT, 'https://ui.example/back?to=a%20b'] });
    for (const RedirectURI of ['http://localhost:1234/oidc/callback', 'https://ui.example/back?to=a%20b']) {
      expect(await outcome(api.complete(await api.callback(provider, name, { RedirectURI })))).toBe('ok');
    }
    for (const RedirectURI of [
      `${REDIRECT}/x`,
      'http://localhost:1@other.example/oidc/callback',
      'http://localhost:99999/oidc/callback',
      'https://ui.example:444/back?to=a%20b',
      'https://ui.example/back',
    ]) {
      expect(await outcome(api.begin(name, { RedirectURI }))).toMatch(
        /^500 failed to generate auth URL: .* unauthorized redirect_uri$/,
      );
    }
  });

  test('a method without AllowedRedirectURIs allows none', async () => {
    expect(await outcome(api.begin(await addMethod({ AllowedRedirectURIs: [] })))).toContain(
      'unauthorized redirect_uri',
    );
  });

  test('bad requests', async () => {
    expect(await outcome(api.post('oidc/auth-url', {}))).toBe(
      '400 invalid OIDC auth-url request: 3 errors occurred:\n\t* missing auth method name\n\t* missing client nonce\n\t* missing redirect URI\n\n',
    );
    expect(await outcome(api.complete({}))).toMatch(/^400 invalid OIDC complete-auth request: 5 errors occurred:/);
    expect(await outcome(api.post('oidc/other', {}))).toMatch(/^404 /);
    for (const path of ['login', 'oidc/auth-url']) expect((await agent.request(`/v1/acl/${path}`)).status).toBe(405);
    expect(await outcome(api.begin('none'))).toBe('400 auth-method "none" not found');
    expect(await outcome(api.begin(method, { ClientNonce: 'x'.repeat(3_000) }))).toMatch(/^400 .*at most 2048/);
    expect(await outcome(api.begin(await api.addMethod('JWT', { JWKSURL: provider.issuer })))).toBe(
      '500 failed to generate OIDC provider: the auth method has the type JWT',
    );
  });

  test.each([
    ['the issuer "https://other.example" differs', { issuer: 'https://other.example' }],
    ['jwks_uri has no HTTPS URL', { jwks_uri: 'http://127.0.0.1/jwks' }],
    ['authorization_endpoint has no HTTPS URL', { authorization_endpoint: 'data:text/html,x' }],
    ['lacks authorization_endpoint', {}],
  ])('a bad discovery document is reported: %s', async (cause, fields) => {
    const { issuer } = provider;
    provider.interceptors.set(DISCOVERY, answer(200, { issuer, jwks_uri: `${issuer}/jwks`, ...fields }));
    const result = await outcome(api.begin(await addMethod()));
    expect(result).toContain('500 failed to generate OIDC provider: ');
    expect(result).toContain(cause);
  });
});

describe('complete-auth', () => {
  test('a login is bound to its nonce, state, method and redirect, and is used once', async () => {
    const callback = await api.callback(provider, method);
    const changed = (fields: Record<string, string>) => outcome(api.complete({ ...callback, ...fields }));
    expect(await changed({ ClientNonce: 'other' })).toBe(`${UNKNOWN}the state belongs to another nonce`);
    expect(await changed({ State: 'st_other' })).toBe(`${EXCHANGE}no OIDC request found for client nonce and state`);
    expect(await changed({ AuthMethodName: await addMethod() })).toContain(`${UNKNOWN}the login began with another`);
    expect(await changed({ RedirectURI: REDIRECT.replace('4649', '1') })).toContain(`${EXCHANGE}the login began with`);
    expect(await changed({ Code: 'other' })).toContain(`${EXCHANGE}the provider responded with the status 400`);
    const results = await Promise.all([changed({}), changed({})]);
    expect(results.toSorted()).toEqual([`${UNKNOWN}the login was used already`, 'ok']);
    expect(await changed({})).toBe(`${UNKNOWN}the login was used already`);
  });

  test('Iss must name the provider; it may be omitted while there is only one', async () => {
    const refused = '500 invalid or missing issuer parameter in callback: ';
    const callback = await api.callback(provider, method);
    for (const Iss of ['', 'https://other.example']) {
      expect(await outcome(api.complete({ ...callback, Iss }))).toContain(refused);
    }
    const other = await addMethod({ OIDCDiscoveryURL: `${provider.issuer}/other` });
    expect(await outcome(api.complete({ ...callback, Iss: undefined }))).toContain(`${refused}with several providers`);
    await agent.request(`/v1/acl/auth-method/${other}`, { method: 'DELETE', token: 'root' });
    expect(await outcome(api.complete({ ...callback, Iss: undefined }))).toBe('ok');
  });

  test.each([
    ['"nonce"', { nonce: 'other' }],
    ['"aud"', { aud: 'other' }],
    ['"iss"', { iss: 'https://other.example' }],
    ['"exp"', { exp: undefined }],
    ['token is expired', { exp: inSeconds(-600) }],
    ['token not yet valid', { nbf: inSeconds(3_000) }],
  ])('an ID token with a wrong claim is refused: %s', async (cause, changes) => {
    provider.editIdToken = (claims) => provider.sign({ ...claims, ...changes });
    const result = await outcome(api.logInAt(provider, method));
    expect(result).toContain(EXCHANGE);
    expect(result).toContain(cause);
  });

  test('the signature, algorithms, audiences, issuers and leeway of the method apply to ID tokens', async () => {
    expect(await attempt({ BoundAudiences: ['steppe'], BoundIssuer: [provider.issuer] })).toBe('ok');
    expect(await attempt({ BoundAudiences: ['other'] })).toContain('invalid audience (aud) claim');
    expect(await attempt({ BoundIssuer: ['other'] })).toContain('invalid JWT issuer');
    expect(await attempt({ SigningAlgs: ['ES256'] })).toContain('"alg"');
    provider.editIdToken = (claims) => provider.sign({ ...claims, exp: inSeconds(-600) });
    expect(await attempt({ ClockSkewLeeway: '1h' })).toBe('ok');
    provider.editIdToken = async (claims) => (await provider.sign(claims)).replace(/.{8}$/, 'AAAAAAAA');
    expect(await attempt({})).toContain('no known key successfully validated the token signature');
  });

  test('the user info adds and replaces claims of the same subject', async () => {
    const selector = '"admins" in list.groups and value.email == "alice@example.com"';
    expect(await attempt({}, selector)).toBe('ok');
    expect(await attempt({ OIDCDisableUserInfo: true }, selector)).toBe('400 no role or policy bindings matched');
    expect(await attempt({ OIDCScopes: ['email'] }, selector)).toBe('400 no role or policy bindings matched');
    provider.interceptors.set('/me', answer(200, { sub: 'alice', email: 'other', groups: ['admins'] }));
    expect(await attempt({}, 'value.email == "other"')).toBe('ok');
    provider.interceptors.set('/me', answer(200, { sub: 'bob' }));
    expect(await attempt({})).toMatch(/^500 failed to retrieve the user info claims: .*"sub"/);
  });

  test.each([
    ['/token', 'the response is not JSON', answer(200, '<html>')],
    ['/token', '"access_token"', answer(200, {})],
    ['/token', 'the status 502', answer(502, 'down')],
    ['/token', 'larger than 1 MiB', answer(200, ' '.repeat(2_000_000))],
    ['/token', 'redirects a request with credentials', answer(307, '', { Location: '/elsewhere' })],
    ['/me', 'redirects a request with credentials', answer(302, '', { Location: '/elsewhere' })],
  ])('a bad answer of %s is reported: %s', async (path, cause, interceptor) => {
    provider.interceptors.set(path, interceptor);
    expect(await outcome(api.logInAt(provider, method))).toContain(cause);
    expect(provider.requests).not.toContain('/elsewhere');
  });

  test('an access token that cannot be sent is not quoted', async () => {
    const callback = await api.callback(provider, method);
    const claims = { iss: provider.issuer, sub: 'alice', aud: 'steppe', nonce: callback.ClientNonce };
    const idToken = await provider.sign({ ...claims, iat: inSeconds(0), exp: inSeconds(3_600) });
    provider.interceptors.set(
      '/token',
      answer(200, { access_token: 'hidden\nx', token_type: 'Bearer', id_token: idToken }),
    );
    const result = await outcome(api.complete(callback));
    expect(result).toContain('500 failed to retrieve the user info claims: ');
    expect(result).not.toContain('hidden');
  });

  test('an error that repeats the request reveals neither code nor secret', async () => {
    provider.interceptors.set('/token', (request, response, pass) => {
      void text(request).then((body) =>
        answer(400, { error: 'invalid_request', error_description: body })(request, response, pass),
      );
    });
    const callback = await api.callback(provider, await addMethod({ OIDCClientSecret: 'tiny/secret' }));
    const result = await outcome(api.complete(callback));
    expect(result).toContain('invalid_request');
    for (const hidden of [callback.Code, 'tiny']) expect(result + agent.log.join('')).not.toContain(hidden);
  });
});

describe('the client', () => {
  test('falls back from Basic authentication to the form, and remembers that', async () => {
    const ways: string[] = [];
    provider.interceptors.set('/token', (request, response, pass) => {
      ways.push(request.headers.authorization === undefined ? 'form' : 'basic');
      if (ways.at(-1) === 'form') pass();
      else answer(401, { error: 'invalid_client' })(request, response, pass);
    });
    const name = await addMethod();
    expect(await outcome(api.logInAt(provider, name))).toBe('ok');
    expect(await outcome(api.logInAt(provider, name))).toBe('ok');
    expect(ways).toEqual(['basic', 'form', 'form']);
  });

  test('needs the right secret, unless it is public', async () => {
    expect(await attempt({ OIDCClientSecret: 'wrong' })).toMatch(/status 401: "invalid_client/);
    expect(await attempt({ OIDCClientID: 'public', OIDCClientSecret: '' })).toBe('ok');
  });

  test('signs assertions with its secret, a private key or the root key', async () => {
    const PemKeyFile = join(directory, 'key.pem');
    writeFileSync(PemKeyFile, PemKey);
    const signing = (OIDCClientID: string, OIDCClientAssertion: object): Promise<string> =>
      attempt({ OIDCClientID, OIDCClientSecret: SECRET, OIDCClientAssertion });
    const withKey = (key: object, KeyAlgorithm = ''): Promise<string> =>
      signing('key', { KeySource: 'private_key', KeyAlgorithm, PrivateKey: { KeyID: 'own', ...key } });
    expect(await signing('hmac', { KeySource: 'client_secret', KeyAlgorithm: 'HS512' })).toBe('ok');
    expect(await signing('root', { KeySource: 'nomad' })).toBe('ok');
    expect(await signing('key', { KeySource: 'nomad' })).toContain('invalid_client');
    expect(await withKey({ PemKey }, 'RS384')).toBe('ok');
    expect(await withKey({ PemKeyFile })).toBe('ok');
    expect(await withKey({ PemKeyFile: directory })).toContain('PemKeyFile is not a regular file');
    expect(await withKey({ PemKeyFile: pemPath('ca') })).toContain('the private key is not in PEM format');
  });

  test.each([
    ['x5t#S256', 'sha256', { PemCert: pem('client') }],
    ['x5t', 'sha1', { PemCertFile: pemPath('client'), KeyIDHeader: 'x5t' }],
  ])('sends %s, extra headers and audiences in assertions, and not its secret', async (header, hash, key) => {
    let form = new URLSearchParams();
    provider.interceptors.set('/token', (request, response) => {
      void text(request).then((body) => {
        form = new URLSearchParams(request.headers.authorization === undefined ? body : '');
        return response.writeHead(500).end();
      });
    });
    const assertion = { KeySource: 'private_key', Audience: ['a', 'b'], ExtraHeaders: { team: 'x' } };
    await attempt({ OIDCClientAssertion: { ...assertion, PrivateKey: { PemKey, ...key } } });
    const parts = (form.get('client_assertion') ?? '').split('.', 2);
    const thumbprint = createHash(hash)
      .update(new X509Certificate(pem('client')).raw)
      .digest('base64url');
    expect(parts.map((part): unknown => JSON.parse(Buffer.from(part, 'base64url').toString()))).toEqual([
      { alg: 'RS256', typ: 'JWT', team: 'x', [header]: thumbprint },
      expect.objectContaining({ iss: 'steppe', sub: 'steppe', aud: ['a', 'b'], jti: expect.any(String) }),
    ]);
    expect(form.has('client_secret')).toBe(false);
  });
});

test('a begun login outlives a rotation of the root key', async () => {
  const callback = await api.callback(provider, method);
  await api.write('/v1/operator/keyring/rotate', {});
  expect(await outcome(api.complete(callback))).toBe('ok');
});

test('the authoritative region issues global tokens, wherever the requests arrive', async () => {
  const global = await addMethod({}, { TokenLocality: 'global' });
  const { Members } = (await agent.request('/v1/agent/members', { token: 'root' })).json() as {
    Members: { Addr: string; Port: number }[];
  };
  const south = await startServerAgent({
    settings: {
      region: 'south',
      server: { ...GOSSIP, serverJoin: { retryJoin: Members.map(({ Addr, Port }) => `${Addr}:${Port}`) } },
      acl: { enabled: true, replicationToken: new Secret(secretOf('root')) },
    },
  });
  try {
    const southApi = new LoginApi(south.url, '');
    const statusInOtherRegion = async (name: string): Promise<number> => {
      const { SecretID: token } = await eventually(async () => {
        const reply = await southApi.logInAt(provider, name);
        expect(reply).toMatchObject({ status: 200 });
        return JSON.parse(reply.text) as { SecretID: string };
      });
      await eventually(async () => expect((await south.request('/v1/agent/self', { token })).status).toBe(200));
      return (await agent.request('/v1/agent/self', { token })).status;
    };
    expect([await statusInOtherRegion(global), await statusInOtherRegion(method)]).toEqual([200, 403]);
    expect(await outcome(api.complete(await southApi.callback(provider, global)))).toBe('ok');
  } finally {
    await south.stop();
  }
});
