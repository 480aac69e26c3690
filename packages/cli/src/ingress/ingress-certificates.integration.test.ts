import { expect, test } from '@jest/globals';
import { createCa, createCertificateRequest, createKey, issueCertificate } from '@steppe/certificates';
import { execFileSync } from 'node:child_process';
import { startScriptedAgent } from '../testing/scripted-agent.js';

const DAY_MS = 86_400_000;
const create = (curve = 'P-256', name = 'DNS:*.example.com'): string =>
  execFileSync(
    'openssl',
    `req -x509 -nodes -subj /CN=own -keyout - -newkey ec -pkeyopt ec_paramgen_curve:${curve} -addext subjectAltName=${name}`.split(
      ' ',
    ),
    { stdio: 'pipe' },
  ).toString();
const partsOf = (pem: string): string[] => pem.split(/(?=-----BEGIN)/);
const [KEY = '', LEAF = ''] = partsOf(create());
const [, OTHER = ''] = partsOf(create());

async function issue(dnsNames: readonly [string, ...string[]], nowMs = Date.now()) {
  const [key, lifetime] = [createKey(), { nowMs, lifetimeMs: DAY_MS }];
  const order = { request: await createCertificateRequest(key), dnsNames, ...lifetime };
  return { key, chain: await issueCertificate(order, await createCa({ name: 'test', ...lifetime })) };
}
const issuedIn = async (days: number): Promise<string> =>
  Object.values(await issue(['a.example.com'], Date.now() + days * DAY_MS)).join('\n');

async function add(pem: string, HasController = true) {
  const agent = await startScriptedAgent({ 'GET /v1/steppe/ingress': { HasController } });
  const { error } = await agent.run('ingress certificate add', ['-'], pem);
  await agent.stop();
  return { error, stored: agent.requests.find(({ method }) => method === 'PUT')?.body };
}

test('an indented file in any order is stored with the certificate of its key first', async () => {
  const { stored } = await add(`${OTHER}${KEY}${LEAF}`.replaceAll('\n', ' \r\n  '));
  expect(stored).toEqual({ Items: { chain: LEAF + OTHER, key: KEY, authority: '' } });
});

test.each<[string, () => string | Promise<string>]>([
  ['no private key', () => LEAF],
  ['no certificate', () => KEY],
  ['belongs to none', () => OTHER + KEY],
  ['no DNS name', () => create('P-256', 'IP:192.0.2.1')],
  [
    '2,048 bits',
    () =>
      execFileSync('openssl', 'req -x509 -nodes -subj /CN=own -keyout - -newkey rsa:1024'.split(' '), {
        stdio: 'pipe',
      }).toString(),
  ],
  ['not valid now', () => issuedIn(-2)],
  ['not valid now', () => issuedIn(2)],
  ['P-256 or P-384', () => create('secp256k1')],
])('nothing is stored after the error "%s"', async (text, pem) => {
  expect(await add(await pem())).toEqual({ error: expect.stringContaining(text), stored: undefined });
});

test('nothing is stored without a controller', async () => {
  expect(await add(KEY + LEAF, false)).toEqual({ error: expect.stringContaining('no ingress'), stored: undefined });
});

test.each([
  ['A.example.com', ['own/exact']],
  ['b.example.com', ['own/wide']],
  ['c.example.com', []],
])('the removal of %s deletes %j', async (name, deleted) => {
  const stored = {
    'own/exact': await issue(['a.example.com']),
    'own/wide': await issue(['a.example.com', 'b.example.com']),
    'issued/other': await issue(['c.example.com']),
  };
  const all = Object.entries(stored).map(([path, Items]) => ({ Path: `certificates/${path}`, Items }));
  const agent = await startScriptedAgent({
    'GET /v1/vars': ({ query }) => ({ body: all.filter(({ Path }) => Path.startsWith(query['prefix'] ?? '')) }),
    '*': ({ path }) => ({ body: all.find(({ Path }) => path.endsWith(Path)) }),
  });
  const { code } = await agent.run('ingress certificate remove', [name]);
  await agent.stop();
  expect([code, agent.seen().filter((each) => !each.startsWith('GET'))]).toEqual([
    deleted.length > 0 ? 0 : 1,
    deleted.map((path) => `DELETE /v1/var/certificates/${path}?namespace=steppe-ingress`),
  ]);
});
