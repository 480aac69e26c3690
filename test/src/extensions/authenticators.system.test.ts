import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { detachKeyPair, eventually } from '@steppe/testing';
import { generateKeyPairSync, sign } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { finished, steppe } from '../kit/programs.js';
import { createExtendedCluster } from './extended-cluster.js';

const { publicKey, privateKey } = detachKeyPair(generateKeyPairSync('ed25519'));
const cluster = createExtendedCluster({
  examples: { 'company-tokens': `key = "${publicKey.export({ format: 'jwk' }).x}"\naudience = "steppe"` },
  withAcls: true,
});
const server = cluster.agent('server');
const ROLES = ['server', 'worker'] as const;

function jwt(claims: object = {}, key = privateKey): string {
  const all = { sub: 'Ada', aud: 'steppe', exp: Date.now() / 1_000 + 3_600, groups: ['developers'], ...claims };
  const signed = [{ alg: 'EdDSA' }, all]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  return `${signed}.${sign(null, Buffer.from(signed), key).toString('base64url')}`;
}
const token = jwt();
let allocId = '';

const asAda = (via: (typeof ROLES)[number], name: string, ...args: readonly string[]) =>
  finished(steppe(...name.split(' '), `-address=${cluster.agent(via).url}`, `-token=${token}`, ...args));

beforeAll(async () => {
  await cluster.start();
  const Rules = `namespace "default" {
    policy = "write"
    capabilities = ["alloc-node-exec"]
  }
  agent { policy = "read" }`;
  await server.json('/v1/acl/policy/develop', { method: 'PUT', body: { Name: 'develop', Rules } });
  await server.json('/v1/acl/role', { method: 'PUT', body: { Name: 'developers', Policies: [{ Name: 'develop' }] } });
  const file = join(cluster.directory, 'job.hcl');
  writeFileSync(
    file,
    `job "web" {
      group "web" {
        task "web" {
          driver = "raw_exec"
          config {
            command = "/bin/sh"
            args = ["-c", "echo serving; exec sleep 600"]
          }
        }
      }
    }`,
  );
  await asAda('worker', 'job run', '-detach', file);
  await eventually(async () => {
    const allocations = await server.json<readonly { readonly ID: string }[]>('/v1/allocations');
    expect(allocations).toMatchObject([{ ClientStatus: 'running' }]);
    allocId = allocations[0]?.ID ?? '';
  });
});
afterAll(async () => {
  await server.request('/v1/job/web', { method: 'DELETE' });
  await eventually(async () =>
    expect(await server.json('/v1/allocations')).not.toMatchObject([{ ClientStatus: 'running' }]),
  );
});
afterAll(() => cluster.stop());

test.each(ROLES)('a principal has the rights of its roles, and no others, on the %s', async (via) => {
  const statusOf = async (path: string): Promise<number> => (await cluster.agent(via).request(path, { token })).status;
  const paths = ['/v1/jobs', '/v1/agent/self', '/v1/nodes', '/v1/acl/tokens'];
  expect(await Promise.all(paths.map(statusOf))).toEqual([200, 200, 403, 403]);
  const bearer = await fetch(`${cluster.agent(via).url}/v1/acl/token/self`, {
    headers: { Authorization: `Bearer ${token}` },
  });
  expect(await bearer.json()).toMatchObject({ AccessorID: 'company:Ada', Name: 'Ada', Type: 'client', SecretID: '' });
});

test.each(ROLES)('forged, foreign and expired tokens are refused on the %s', async (via) => {
  const replyTo = (bad: string) => cluster.agent(via).request('/v1/agent/self', { token: bad });
  const forged = jwt({}, generateKeyPairSync('ed25519').privateKey);
  for (const bad of [forged, token.toLowerCase(), 'nonsense', jwt({ exp: 1 }), jwt({ groups: 'developers' })]) {
    expect(await replyTo(bad)).toMatchObject({ status: 403 });
  }
  expect((await replyTo(jwt({ aud: 'wiki' }))).text).toContain(
    '"company" refused the token: it was issued for another',
  );
});

test.each(ROLES)('logs and exec sockets of a node work through the %s', async (via) => {
  await eventually(async () => expect((await asAda(via, 'alloc logs', allocId)).text).toContain('serving'));
  const exec = await asAda(via, 'alloc exec', '-i=false', '-t=false', allocId, 'expr', '1200', '+', '34');
  expect(exec.text).toContain('1234');
});

test('the commands show the principal', async () => {
  expect((await asAda('worker', 'acl token self')).text).toMatch(/company:Ada.*developers/s);
  expect((await asAda('worker', 'acl policy self')).text).toContain('develop');
  expect((await asAda('server', 'acl explain', '-accessor=company:Ada', 'AgentRead')).text).toContain('develop');
});

test('streams and blocking queries end when the token expires', async () => {
  const logs = (): string => `/v1/client/fs/logs/${allocId}?task=web&type=stdout&follow=true&plain=true`;
  // The lifetime doubles until the machine is fast enough to open the streams within it.
  let seconds = 2;
  await eventually(async () => {
    seconds *= 2;
    const headers = { 'X-Nomad-Token': jwt({ exp: Date.now() / 1_000 + seconds }) };
    const blocked = fetch(`${cluster.agent('worker').url}/v1/jobs?index=999999&wait=10m`, { headers });
    const streams = await Promise.all(ROLES.map((via) => fetch(cluster.agent(via).url + logs(), { headers })));
    await Promise.allSettled(streams.map((stream) => stream.text()));
    expect([...streams, await blocked].map(({ status }) => status)).toEqual([200, 200, 403]);
  });
});

test('logs name the principal, and never contain its token', () => {
  expect(server.program.output).toContain('token:company:Ada');
  for (const role of ROLES) expect(cluster.agent(role).program.output).not.toContain(token.split('.')[2]);
});
