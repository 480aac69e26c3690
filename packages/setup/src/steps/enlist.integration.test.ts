import { beforeEach, expect, jest, test } from '@jest/globals';
import { createKey, issueCertificate } from '@steppe/certificates';
import { agentNames, caPin, issuerIn, namesIn, type AgentRole } from '@steppe/certificates/internal';
import { createTempDirectory, MockServer, ownLoopbackHost } from '@steppe/testing';
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import { createProcessHost } from '../machine/setup-host.js';
import { layoutOf } from '../plan/layout.js';
import { DEFAULT_SETTINGS } from '../plan/settings.js';
import { enlist } from './enlist.js';
import { generateKeys, issueLocally, randomKey, type FoundingKeys } from './founding-keys.js';

const YEAR_MS = 365 * 86_400_000;
const [oldCa, newCa] = await Promise.all([generateKeys(Date.now() - 2 * YEAR_MS), generateKeys(Date.now() - YEAR_MS)]);
const authorityOf = ({ ca, caKey }: FoundingKeys) => ({ certificate: ca, key: caKey });
const read = (file: string): string => readFileSync(file, 'utf8');

let dir = '';
let address = '';
let output = '';
beforeEach(() => {
  [dir, address] = [createTempDirectory(), ownLoopbackHost()];
});

/** A server that lets every machine join. */
async function startCluster(keys: FoundingKeys) {
  const key = createKey();
  const cert = await issueLocally({ role: 'server', key, settings: DEFAULT_SETTINGS }, authorityOf(keys), Date.now());
  const { port, raw: server } = await MockServer.start(undefined, { tls: { key, cert } });
  const reply = async (request: IncomingMessage): Promise<object> => {
    const common = { CA: keys.ca, Region: 'global', Time: new Date() };
    if (request.url === '/v1/join/ca') return common;
    const { Role, CSR } = (await json(request)) as { Role: AgentRole; CSR: string };
    const order = { request: CSR, ...agentNames(Role, 'global', []), nowMs: Date.now(), lifetimeMs: YEAR_MS };
    return {
      ...common,
      Role,
      Certificate: await issueCertificate(order, authorityOf(keys)),
      Servers: [{ RPCAddress: `127.0.0.1:${port}`, GossipAddress: `127.0.0.1:${port}` }],
      Datacenter: 'dc1',
      ACLEnabled: true,
      CAKey: keys.caKey,
      CertificateTTL: '2160h',
      GossipKeys: [randomKey()],
      IntroductionEnforcement: 'strict',
      StateSecret: '',
    };
  };
  server.on('request', (request, response) => void reply(request).then((body) => response.end(JSON.stringify(body))));
  return { server, endpoint: { host: '127.0.0.1', port }, pin: caPin(keys.ca) };
}

function joinAs(role: AgentRole, { endpoint, pin }: Awaited<ReturnType<typeof startCluster>>) {
  output = '';
  const write = (text: string): void => void (output += text);
  const host = createProcessHost({ environment: {}, writeOut: write, writeError: write, input: () => process.stdin });
  const flags = { dir, address, name: 'birch', 'no-start': true };
  const token = { role, id: '0', secret: '0', pin };
  return enlist({ layout: layoutOf(role, dir, host), flags, server: endpoint, token }, host);
}

test('a client that has missed a change of the CA joins again, once it trusts the new CA', async () => {
  const [before, after] = await Promise.all([startCluster(oldCa), startCluster(newCa)]);
  const { layout } = await joinAs('client', before);
  const [first, key] = [read(layout.certificate), read(layout.key)];
  await joinAs('client', before);
  await expect(joinAs('client', after)).rejects.toThrow('a client of another cluster');
  expect(read(layout.certificate)).toBe(first);

  appendFileSync(layout.trustedCas, newCa.ca);
  await joinAs('client', after);
  expect(output).toContain('Replaced the certificate of the previous CA.');
  expect([read(layout.trustedCas), read(layout.key)]).toEqual([newCa.ca, key]);
  expect(issuerIn(newCa.ca, read(layout.certificate))).toBe(newCa.ca);

  await joinAs('client', after);
  expect(output).not.toContain('Replaced');
});

test.each([
  ['its CA', oldCa],
  ['the new CA during a change', newCa],
])('a joined server replaces its expired certificate with the key of %s, and asks nobody', async (_, issuer) => {
  const cluster = await startCluster(oldCa);
  const { layout, settings } = await joinAs('server', cluster);
  const asked = jest.fn();
  cluster.server.on('request', asked);
  const agent = { role: 'server', settings, key: read(layout.key) } as const;
  writeFileSync(layout.certificate, await issueLocally(agent, authorityOf(oldCa), Date.now() - YEAR_MS));
  if (issuer === newCa) {
    appendFileSync(layout.ca, newCa.ca);
    writeFileSync(layout.caKey, newCa.caKey);
  }

  await joinAs('server', cluster);
  expect(output).toContain('Replaced the expired certificate.');
  const pem = read(layout.certificate);
  const certificate = new X509Certificate(pem);
  expect(Date.parse(certificate.validTo)).toBeGreaterThan(Date.now());
  expect(certificate.checkPrivateKey(createPrivateKey(agent.key))).toBe(true);
  expect(certificate.checkIP(address)).toBe(address);
  expect(namesIn(pem).dnsNames).toContain('server.global.nomad');
  expect(issuerIn(read(layout.ca), pem)).toBe(issuer.ca);
  expect(asked).not.toHaveBeenCalled();
});
