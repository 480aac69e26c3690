import { expect, test } from '@jest/globals';
import { execFileSync } from 'node:child_process';
import { startScriptedAgent } from '../testing/scripted-agent.js';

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

async function add(pem: string) {
  const agent = await startScriptedAgent({ 'GET /v1/steppe/ingress': { HasController: true } });
  const { error } = await agent.run('ingress certificate add', ['-'], pem);
  await agent.stop();
  return { error, stored: agent.requests.find(({ method }) => method === 'PUT')?.body };
}

test('an indented file in any order is stored with the certificate of its key first', async () => {
  const { stored } = await add(`${OTHER}${KEY}${LEAF}`.replaceAll('\n', ' \r\n  '));
  expect(stored).toEqual({ Items: { chain: LEAF + OTHER, key: KEY, authority: '' } });
});

test.each([
  ['no private key', () => LEAF],
  ['no certificate', () => KEY],
  ['belongs to none', () => OTHER + KEY],
  ['no DNS name', () => create('P-256', 'IP:192.0.2.1')],
  ['P-256 or P-384', () => create('secp256k1')],
])('nothing is stored after the error "%s"', async (text, pem) => {
  expect(await add(pem())).toEqual({ error: expect.stringContaining(text), stored: undefined });
});
