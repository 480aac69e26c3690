import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { EtcdCluster, HAS_ETCD } from '@steppe/state/testing';
import { eventually, OidcProvider, ownLoopbackHost, ownLoopbackNetwork, Program, skipUnless } from '@steppe/testing';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { request, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { ApiClient } from '../kit/api-client.js';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { finished, steppe } from '../kit/programs.js';
import { answer, DISCOVERY, TLS } from './fixtures.js';
import { inSeconds, LoginApi, outcome, REDIRECT } from './login-api.js';

const NOMAD = process.env['STEPPE_TEST_NOMAD'];
const EXCHANGE = '500 failed to exchange token with provider: ';

skipUnless(
  describe,
  HAS_ETCD,
  'etcd is not installed',
)('two servers, a worker and a real provider', () => {
  const cluster = new Cluster();
  const auditLog = (name: string): string => join(cluster.directory, `${name}.audit`);
  const settings = (name: string): string =>
    `log_level = "TRACE" acl { enabled = true } audit_log { enabled = true path = "${auditLog(name)}" }`;
  let etcd: EtcdCluster;
  let provider: OidcProvider;
  let leader: BuiltAgent;
  let follower: BuiltAgent;
  let worker: BuiltAgent;
  let viaFollower: LoginApi;
  let viaWorker: LoginApi;
  let root: string;
  let sso: string;
  let ci: string;

  beforeAll(async () => {
    etcd = new EtcdCluster({ network: ownLoopbackNetwork(), size: 1 });
    [provider] = await Promise.all([OidcProvider.start({ tls: TLS }), etcd.start()]);
    const hosts = [ownLoopbackHost(), ownLoopbackHost()] as const;
    const server = `state { engine = "etcd" etcd { addresses = ${JSON.stringify(etcd.addresses)} } }`;
    const start = (name: string, host: string): Promise<BuiltAgent> =>
      cluster.addServer({ name, host, seeds: hosts, server, config: settings(name) }).start();
    leader = await start('first', hosts[0]);
    root = await new ApiClient(leader.url).bootstrapAcl();
    [follower, worker] = await Promise.all([
      start('second', hosts[1]),
      cluster.addWorker({ name: 'worker', servers: hosts, config: settings('worker') }).start(),
    ]);
    viaFollower = new LoginApi(follower.url, root);
    viaWorker = new LoginApi(worker.url, root);
    sso = await eventually(() => viaFollower.addMethod('OIDC', provider.methodConfig(REDIRECT)));
    const keys = { JWKSURL: `${provider.issuer}/jwks`, JWKSCACert: TLS.ca, BoundAudiences: ['steppe'] };
    ci = await eventually(() => viaWorker.addMethod('JWT', keys));
  });
  afterAll(async () => {
    await cluster.stop();
    await Promise.all([etcd.stop(), provider.stop()]);
  });

  const jwt = (): Promise<string> => provider.sign({ sub: 'pipeline', aud: 'steppe', exp: inSeconds(3_600) });

  test('a login spans two agents and is audited, and no secret is logged', async () => {
    const callback = await viaWorker.callback(provider, sso);
    expect(await outcome(viaFollower.complete({ ...callback, State: 'st_other' }))).toContain(EXCHANGE);
    expect(await outcome(viaFollower.complete({ ...callback, ClientNonce: 'other' }))).toContain('no OIDC request');
    const reply = await viaFollower.post('oidc/complete-auth?stale', callback);
    const { AccessorID, SecretID } = JSON.parse(reply.text) as { AccessorID: string; SecretID: string };
    await worker.json('/v1/agent/self', { token: SecretID });
    expect(await outcome(viaWorker.complete(callback))).toContain('the login was used already');
    expect(await outcome(viaWorker.logIn(ci, `${await jwt()}x`))).toMatch(/^401 /);
    await eventually(() => {
      const lines = readFileSync(auditLog('first'), 'utf8').trim().split('\n');
      expect(lines.map((line): unknown => JSON.parse(line))).toEqual(
        expect.arrayContaining([
          expect.objectContaining({ Caller: `token:${AccessorID}`, AuthMethod: sso, Subject: 'alice' }),
          expect.objectContaining({ Path: '/v1/acl/login', Decision: 'denied', AuthMethod: ci, Subject: '' }),
          expect.objectContaining({ Path: '/v1/acl/oidc/complete-auth', Decision: 'denied', Status: 500 }),
        ]),
      );
    });
    expect((await finished(steppe('audit', 'verify', auditLog('first')))).code).toBe(0);
    for (const { name, program } of [leader, follower, worker]) {
      const written = program.output + readFileSync(auditLog(name), 'utf8');
      for (const secret of [SecretID, callback.Code, provider.clientSecret, 'eyJ'])
        expect(written).not.toContain(secret);
    }
  });

  test('deleting a method ends its logins on all servers, even more than one transaction holds', async () => {
    const keys = { JWKSURL: `${provider.issuer}/jwks`, JWKSCACert: TLS.ca, BoundAudiences: ['steppe'] };
    const [method, presented] = [await viaFollower.addMethod('JWT', keys), await jwt()];
    const logIn = async (): Promise<string> =>
      (JSON.parse((await viaFollower.logIn(method, presented)).text) as { SecretID: string }).SecretID;
    const token = await logIn();
    for (let i = 0; i < 125; i += 1) await Promise.all(Array.from({ length: 4 }, logIn));
    await follower.json('/v1/agent/self', { token });
    await follower.json(`/v1/acl/auth-method/${method}`, { method: 'DELETE', token: root });
    expect(JSON.stringify(await leader.json('/v1/acl/tokens', { token: root }))).not.toContain(`"JWT-${method}"`);
    for (const server of [leader, follower])
      await eventually(() => expect(server.json('/v1/agent/self', { token })).rejects.toThrow('403'));
  });

  test('logins continue after the provider has rotated its keys and restarted', async () => {
    expect(await outcome(viaWorker.logIn(ci, await jwt()))).toBe('ok');
    await provider.rotateKeys();
    const callback = await viaWorker.callback(provider, sso);
    await provider.stop();
    expect(await outcome(viaFollower.complete(callback))).toMatch(/^500 failed to exchange token .*ECONNREFUSED/);
    await provider.restart();
    expect(await outcome(viaFollower.complete(callback))).toBe('ok');
    expect(await outcome(viaWorker.logIn(ci, await jwt()))).toBe('ok');
  });

  test.each(['nonce', 'aud', 'iss'])('an ID token with another %s is refused', async (claim) => {
    provider.editIdToken = (claims) => provider.sign({ ...claims, [claim]: 'other' });
    const result = await outcome(viaFollower.logInAt(provider, sso));
    provider.editIdToken = undefined;
    expect(result).toMatch(new RegExp(`^${EXCHANGE}.*"${claim}"`));
  });

  test('a malformed and a missing answer end with their cause', async () => {
    const method = await viaFollower.addMethod('OIDC', provider.methodConfig(REDIRECT));
    provider.interceptors.set(DISCOVERY, answer(200, '{'));
    expect(await outcome(viaFollower.begin(method))).toContain('the response is not a JSON object');
    provider.interceptors.set(DISCOVERY, () => undefined);
    expect(await outcome(viaFollower.begin(method))).toContain('no complete response within 10 s');
    provider.interceptors.clear();
    expect(await outcome(viaFollower.logInAt(provider, method))).toBe('ok');
  });

  test('a caller with many made-up codes does not block the others of its agent', async () => {
    const callbacks = await Promise.all(Array.from({ length: 8 }, () => viaWorker.callback(provider, sso)));
    const held: (() => void)[] = [];
    provider.interceptors.set('/token', (_request, _response, pass) => void held.push(pass));
    const flood = callbacks.map(async (callback) => {
      const sent = request(`${worker.url}/v1/acl/oidc/complete-auth`, { method: 'POST', localAddress: '127.0.0.2' });
      const [reply] = (await once(sent.end(JSON.stringify({ ...callback, Code: 'x' })), 'response')) as [
        IncomingMessage,
      ];
      return reply.resume().statusCode;
    });
    await eventually(() => expect(held.length).toBeGreaterThanOrEqual(4));
    provider.interceptors.clear();
    expect(await outcome(viaWorker.logInAt(provider, sso))).toBe('ok');
    for (const pass of held) pass();
    expect(await Promise.all(flood)).not.toContain(200);
    // The turns are shared by the address that the worker has passed on.
    await eventually(() => expect(leader.program.output).toContain('address=127.0.0.2 '));
  });

  skipUnless(
    test,
    NOMAD !== undefined,
    'STEPPE_TEST_NOMAD is not set',
  )('the nomad CLI logs in', async () => {
    const opened = join(cluster.directory, 'opened');
    writeFileSync(join(cluster.directory, 'xdg-open'), `#!/bin/sh\necho "$1" > ${opened}\n`, { mode: 0o755 });
    const environment = { NOMAD_ADDR: worker.url, PATH: cluster.directory };
    const nomad = (...flags: readonly string[]) =>
      finished(new Program(NOMAD ?? '', ['login', ...flags], { runner: [], environment }));
    const done = nomad(`-method=${sso}`, '-oidc-callback-addr=localhost:4651');
    const { url } = await eventually(() => provider.logIn(readFileSync(opened, 'utf8').trim()));
    await (await fetch(url)).text();
    expect((await done).text).toContain(`Successfully logged in via OIDC and ${sso}`);
    expect((await nomad(`-method=${ci}`, `-login-token=${await jwt()}`)).text).toContain(
      'Successfully logged in via JWT',
    );
  });

  test('the next leader completes a begun login, and no completed one', async () => {
    const [begun, used] = [await viaFollower.callback(provider, sso), await viaFollower.callback(provider, sso)];
    expect(await outcome(viaFollower.complete(used))).toBe('ok');
    await leader.stop('SIGTERM');
    await eventually(async () => expect(await outcome(viaFollower.logIn(ci, await jwt()))).toBe('ok'));
    expect(await outcome(viaFollower.complete(begun))).toBe('ok');
    expect(await outcome(viaFollower.complete(used))).toContain('invalid_grant');
  });
});
