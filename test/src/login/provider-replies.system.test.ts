import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, OidcProvider, skipUnless } from '@steppe/testing';
import { createHash, randomUUID } from 'node:crypto';
import { ApiProxy } from '../import/api-proxy.js';
import { IsolatedNomad, nomadObstacle } from '../import/isolated-nomad.js';
import { ApiClient } from '../kit/api-client.js';
import { Cluster } from '../kit/cluster.js';
import { request, type PlainReply } from '../kit/requests.js';
import { answer } from './fixtures.js';
import { authUrlOf, inSeconds, LoginApi, outcome, REDIRECT } from './login-api.js';

/** How the provider deviates from its usual replies. */
interface Deviation {
  readonly tokens?: object;
  readonly idToken?: object;
  readonly userInfo?: object;
  readonly encoding?: 'form' | 'signed' | 'badly signed';
}

const REFUSED = 500;
const UNMATCHED = 400;
const hashOf = (text: string): string => createHash('sha256').update(text).digest().toString('base64url', 0, 16);

const CASES: readonly [string, number, Deviation][] = [
  ['no deviation', 200, {}],
  ['refresh_token null', 200, { tokens: { refresh_token: null } }],
  ['an empty refresh_token', 200, { tokens: { refresh_token: '' } }],
  ['scope as a list', 200, { tokens: { scope: ['openid'] } }],
  ['no token_type', 200, { tokens: { token_type: undefined } }],
  ['expires_in null', 200, { tokens: { expires_in: null } }],
  ['an error beside the tokens', REFUSED, { tokens: { error: 'invalid_grant' } }],
  ['no access token', REFUSED, { tokens: { access_token: undefined } }],
  ['no ID token', REFUSED, { tokens: { id_token: undefined } }],
  ['auth_time in quotes', 200, { idToken: { auth_time: '1' } }],
  ['a past expiry in quotes', REFUSED, { idToken: { exp: '1000' } }],
  ['no nonce', REFUSED, { idToken: { nonce: undefined } }],
  ['no subject', REFUSED, { idToken: { sub: undefined }, userInfo: { sub: undefined } }],
  ['the right hashes', 200, { idToken: { at_hash: hashOf('access'), c_hash: hashOf('code') } }],
  ['a wrong at_hash', REFUSED, { idToken: { at_hash: hashOf('other') } }],
  ['a wrong c_hash', REFUSED, { idToken: { c_hash: hashOf('other') } }],
  ["another client's azp", REFUSED, { idToken: { azp: 'other' } }],
  ['two audiences', REFUSED, { idToken: { aud: ['steppe', 'other'] } }],
  ['two audiences and azp', 200, { idToken: { aud: ['steppe', 'other'], azp: 'steppe' } }],
  ['another audience', REFUSED, { idToken: { aud: 'other' } }],
  ['two other audiences and azp', REFUSED, { idToken: { aud: ['a', 'b'], azp: 'steppe' } }],
  ['the group only in the user info', 200, { idToken: { groups: ['sales'] }, userInfo: { groups: ['admins'] } }],
  ['other groups in the user info', UNMATCHED, { userInfo: { groups: ['sales'] } }],
  ['one group as a text', 200, { idToken: { groups: 'admins' } }],
  ['user info of another subject', REFUSED, { userInfo: { sub: 'bob' } }],
  ['user info of another issuer', REFUSED, { userInfo: { iss: 'other' } }],
  ['signed user info', 200, { encoding: 'signed' }],
  ['badly signed user info', REFUSED, { encoding: 'badly signed' }],
];

/** `openid-client` is stricter than Nomad about these, and so is Steppe. */
const ONLY_FOR_NOMAD: readonly Deviation[] = [
  { encoding: 'form' },
  { idToken: { iat: `${inSeconds(0)}`, exp: `${inSeconds(3_600)}` } },
  { idToken: { iat: undefined } },
  { idToken: { nbf: null } },
  { idToken: { aud: 'other', azp: 'steppe' } },
];

const cluster = new Cluster({ hasAcl: true });
let provider: OidcProvider;
let authorization: string | undefined;
beforeAll(async () => {
  provider = await OidcProvider.start();
});
afterAll(async () => {
  await cluster.stop();
  await provider.stop();
});

async function startSteppe(): Promise<ApiClient> {
  const server = cluster.addServer({ name: 'alder' });
  await cluster.start();
  return server;
}

async function startNomad(): Promise<ApiClient> {
  const nomad = new IsolatedNomad(cluster.directory, { peers: [new URL(provider.issuer).host] });
  cluster.onStop(() => nomad.kill());
  const proxy = await ApiProxy.start({ socketPath: nomad.socketPath });
  cluster.onStop(() => proxy.close());
  await nomad.started();
  const client = new ApiClient(proxy.url);
  await client.bootstrapAcl();
  return client;
}

async function prepareReplies(nonce: string, { tokens, idToken, userInfo, encoding }: Deviation): Promise<void> {
  const claims = { iss: provider.issuer, sub: 'alice', aud: 'steppe', nonce, groups: ['admins'] };
  const id_token = await provider.sign({ ...claims, iat: inSeconds(0), exp: inSeconds(3_600), ...idToken });
  const fields = { access_token: 'access', token_type: 'Bearer', id_token, ...tokens };
  const asForm = answer(200, new URLSearchParams(fields).toString(), {
    'Content-Type': 'application/x-www-form-urlencoded',
  });
  provider.interceptors.set('/token', (incoming, response, pass) => {
    ({ authorization } = incoming.headers);
    (encoding === 'form' ? asForm : answer(200, fields))(incoming, response, pass);
  });
  const info = { sub: 'alice', ...userInfo };
  const signed = await provider.sign(info);
  const jwt = encoding === 'signed' ? signed : signed.replace(/.{8}$/, 'AAAAAAAA');
  const asJwt = answer(200, jwt, { 'Content-Type': 'application/jwt' });
  provider.interceptors.set('/me', encoding?.endsWith('signed') === true ? asJwt : answer(200, info));
}

for (const [name, start, obstacle] of [
  ['Steppe', startSteppe, undefined],
  ['Nomad', startNomad, nomadObstacle()],
] as const) {
  skipUnless(
    describe,
    obstacle === undefined,
    obstacle ?? '',
  )(name, () => {
    let agent: ApiClient;
    let api: LoginApi;
    let method: string;

    async function logIn(deviation: Deviation): Promise<PlainReply> {
      const ClientNonce = randomUUID();
      await prepareReplies(ClientNonce, deviation);
      const State = authUrlOf(await api.begin(method, { ClientNonce })).searchParams.get('state') ?? '';
      const Iss = provider.issuer;
      return api.complete({ AuthMethodName: method, ClientNonce, RedirectURI: REDIRECT, State, Code: 'code', Iss });
    }

    beforeAll(async () => {
      agent = await start();
      api = new LoginApi(agent.url, agent.token);
      const config = { ...provider.methodConfig(REDIRECT), OIDCClientSecret: 'a-_.~ +*' };
      method = await eventually(() => api.addMethod('OIDC', config, { Selector: '"admins" in list.groups' }));
    });

    test.each(CASES)('a login with %s has the status %i', async (_, status, deviation) => {
      expect(await logIn(deviation)).toMatchObject({ status });
    });

    test('only Nomad accepts replies that break the standard in what a login uses', async () => {
      for (const deviation of ONLY_FOR_NOMAD) {
        const { status } = await logIn(deviation);
        expect({ deviation, status }).toEqual({ deviation, status: name === 'Nomad' ? 200 : REFUSED });
      }
    });

    test('Basic authentication encodes no unreserved character', async () => {
      expect(await outcome(logIn({}))).toBe('ok');
      expect(authorization).toBe(`Basic ${btoa('steppe:a-_.~+%2B%2A')}`);
    });

    test('only Nomad refuses an access token that is said to have expired', async () => {
      expect(await logIn({ tokens: { expires_in: -1 } })).toMatchObject({ status: name === 'Nomad' ? REFUSED : 200 });
    });

    test('only Nomad keeps the tokens of a deleted method', async () => {
      const { SecretID: token } = JSON.parse((await logIn({})).text) as { SecretID: string };
      const path = `${agent.url}/v1/acl`;
      await request(`${path}/auth-method/${method}`, { method: 'DELETE', token: agent.token });
      expect(await request(`${path}/tokens`, { token })).toMatchObject({ status: name === 'Nomad' ? 200 : 403 });
    });
  });
}
