import { beforeEach, expect, test } from '@jest/globals';
import { createKey, issueCertificate } from '@steppe/certificates';
import { agentNames, caPin, issuerIn, namesIn, regionProof, type AgentRole } from '@steppe/certificates/internal';
import { secretDigest, VERSION_HEADER } from '@steppe/domain/internal';
import { createTempDirectory, MockServer, ownLoopbackHost, skipUnless } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { spawn } from 'node:child_process';
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, closeSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import { createProcessHost } from '../machine/setup-host.js';
import { layoutOf } from '../plan/layout.js';
import { DEFAULT_SETTINGS } from '../plan/settings.js';
import { enlist } from './enlist.js';
import { generateKeys, issueLocally, randomKey, type FoundingKeys } from './founding-keys.js';
import { resume } from './resume.js';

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

const NODE_SECRET = 'secret-of-the-node';

/** A server that lets every machine join, except at the paths in `refusals`. */
async function startCluster(
  keys: FoundingKeys,
  { id = 'ours', nodeSecret = NODE_SECRET, provenCa = keys.ca, stateSecret = 'ours' } = {},
) {
  const received: object[] = [];
  const refusals = new Map<string | undefined, number>();
  /** What the next questions about the agent's status get. */
  const problems: string[] = [];
  const key = createKey();
  const cert = await issueLocally({ role: 'server', key, settings: DEFAULT_SETTINGS }, authorityOf(keys), Date.now());
  const { port, raw: server } = await MockServer.start(undefined, { tls: { key, cert } });
  const reply = async (request: IncomingMessage): Promise<object> => {
    const common = { CA: keys.ca, Region: 'global', Time: new Date() };
    if (request.url === '/v1/join/ca' || request.url === '/v1/steppe/admission') return common;
    const Servers = [{ RPCAddress: `127.0.0.1:${port}`, GossipAddress: `127.0.0.1:${port}` }];
    if (request.method === 'GET') return { RegionID: id, EtcdClusterID: '', Problem: problems.shift() ?? '', Servers };
    const body = (await json(request)) as { Role?: AgentRole; CSR: string };
    const { Role = 'client', CSR } = body;
    received.push({ ...body, from: request.socket.remoteAddress });
    const order = { request: CSR, ...agentNames(Role, 'global', []), nowMs: Date.now(), lifetimeMs: YEAR_MS };
    return {
      ...common,
      Role,
      Certificate: await issueCertificate(order, authorityOf(keys)),
      Servers,
      RegionProof: regionProof(secretDigest(new Secret(nodeSecret)), CSR, provenCa),
      Datacenter: 'dc1',
      ACLEnabled: true,
      CAKey: keys.caKey,
      CertificateTTL: '2160h',
      GossipKeys: [randomKey()],
      IntroductionEnforcement: 'strict',
      StateSecret: stateSecret,
    };
  };
  server.on(
    'request',
    (request, response) =>
      void reply(request).then((body) =>
        response.writeHead(refusals.get(request.url) ?? 200).end(JSON.stringify(body)),
      ),
  );
  return { received, refusals, problems, endpoint: { host: '127.0.0.1', port }, pin: caPin(keys.ca) };
}

function createHost() {
  output = '';
  const write = (text: string): void => void (output += text);
  return createProcessHost({
    version: '0.7.0',
    environment: {},
    writeOut: write,
    writeError: write,
    input: () => process.stdin,
  });
}

function joinAs(role: AgentRole, { endpoint, pin }: Awaited<ReturnType<typeof startCluster>>, more = {}) {
  const host = createHost();
  const flags = { dir, address, name: 'birch', 'no-start': true, ...more };
  const token = { role, id: '0', secret: '0', pin };
  return enlist({ layout: layoutOf(role, dir, host), flags, server: endpoint, token }, host);
}

/** A client whose agent has run. */
async function createNode() {
  const cluster = await startCluster(oldCa);
  const { layout } = await joinAs('client', cluster);
  mkdirSync(`${layout.dataDir}/client`);
  writeFileSync(`${layout.dataDir}/client/client-id`, 'node');
  writeFileSync(`${layout.dataDir}/client/secret-id`, NODE_SECRET);
  return { cluster, layout };
}

test.each(['as it was', 'wiped', 'from an earlier release'])(
  'a client %s finds its region under a new CA and address',
  async (state) => {
    const [{ layout }, after] = await Promise.all([createNode(), startCluster(newCa)]);
    if (state === 'wiped') rmSync(layout.dataDir, { recursive: true });
    if (state === 'from an earlier release')
      writeFileSync(layout.record, read(layout.record).replace(/"regionId".*/, ''));
    writeFileSync(layout.config, read(layout.config).replace('servers = [', '$&"mine.example", '));
    await joinAs('client', after);
    expect(read(layout.trustedCas)).toBe(newCa.ca);
    expect(issuerIn(newCa.ca, read(layout.certificate))).toBe(newCa.ca);
    expect(read(layout.config)).toContain(`servers = ["127.0.0.1:${after.endpoint.port}", "mine.example", ]`);

    await joinAs('client', after);
    expect(output).not.toMatch(/Replaced|Updated/);
  },
);

test.each([
  ['only claims the ID', newCa, { nodeSecret: 'guess' }, 'has not proved'],
  ['passes on the proof of another CA', newCa, { provenCa: oldCa.ca }, 'has not proved'],
  ['only has the same CA', oldCa, { id: 'theirs', nodeSecret: 'guess' }, 'another region ID'],
])('a region that %s gets no secret of a node, unless the user trusts it', async (_, keys, claims, error) => {
  const [{ layout }, other] = await Promise.all([createNode(), startCluster(keys, claims)]);
  const files = (): string[] => [layout.config, layout.trustedCas, layout.certificate].map(read);
  const before = files();
  await expect(joinAs('client', other)).rejects.toThrow(error);
  other.refusals.set('/v1/join/enroll', 403);
  await expect(joinAs('client', other)).rejects.toThrow('has refused');
  expect(JSON.stringify(other.received)).not.toContain(NODE_SECRET);
  expect(files()).toEqual(before);

  other.refusals.clear();
  await joinAs('client', other, { 'trust-region': true });
  expect(read(layout.config)).toContain(`:${other.endpoint.port}"`);
});

test('a client asks for its certificate from its own address', async () => {
  const { cluster } = await createNode();
  expect(cluster.received).toMatchObject([{ from: address }]);
});

test('only a node that the region knows can do without a valid token', async () => {
  const { cluster } = await createNode();
  await joinAs('client', { ...cluster, pin: caPin(newCa.ca) });
  expect(output).toContain('Continuing with the certificate');
  cluster.refusals.set('/v1/join/enroll', 409);
  await expect(joinAs('client', cluster)).rejects.toThrow('Set another name');
  cluster.refusals.set('/v1/join/enroll', 403).set('/v1/join/renew', 403);
  await expect(joinAs('client', cluster)).rejects.toThrow('Create a new token');
});

test('a server takes a new CA only from servers with its state secret', async () => {
  const { layout } = await joinAs('server', await startCluster(oldCa));
  const other = await startCluster(newCa, { stateSecret: 'theirs' });
  await expect(joinAs('server', other)).rejects.toThrow('another state secret');
  expect(read(layout.ca)).toBe(oldCa.ca);

  await joinAs('server', await startCluster(newCa));
  expect([read(layout.ca), read(layout.caKey)]).toEqual([newCa.ca, newCa.caKey]);
  expect(issuerIn(newCa.ca, read(layout.certificate))).toBe(newCa.ca);
});

test.each([
  ['its CA', oldCa],
  ['the new CA during a change', newCa],
])('a joined server replaces its expired certificate with the key of %s, without a valid token', async (_, issuer) => {
  const cluster = await startCluster(oldCa);
  const { layout, settings } = await joinAs('server', cluster);
  cluster.refusals.set('/v1/join/enroll', 403);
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
});

test('-new-machine replaces the unfinished join of the original, and finishes its own', async () => {
  const cluster = await startCluster(oldCa);
  const joinForKey = async (flags = {}): Promise<string> => read((await joinAs('server', cluster, flags)).layout.key);
  const inherited = await joinForKey();
  const own = await joinForKey({ 'new-machine': true });
  expect(own).not.toBe(inherited);
  expect(await joinForKey({ 'new-machine': true })).toBe(own);
});

skipUnless(
  test,
  process.platform === 'linux',
  'needs Linux',
)('start leaves a client running that finds its server again', async () => {
  const { cluster, layout } = await createNode();
  const client = await joinAs('client', cluster);
  const tls = { key: read(layout.key), cert: read(layout.certificate) };
  await MockServer.start((_, response) => void response.setHeader(VERSION_HEADER, '0.7.0').end('{}'), {
    tls,
    host: address,
    port: 4646,
  });
  const { host, port } = cluster.endpoint;
  const settings = { ...client.settings, address: host, bind: host, httpPort: port };
  const server = { ...client, layout: { ...layout, role: 'server' as const }, settings };
  const log = openSync(layout.log, 'a');
  const agent = spawn('sleep', ['600'], { stdio: ['ignore', log, log] });
  closeSync(log);
  try {
    writeFileSync(layout.pid, `${agent.pid}`);
    cluster.problems.push('the node is connected to no server');
    await resume(client, { flags: { dir }, server }, { ...createHost(), agent: ['/bin/true', 'agent'] });
    expect(read(layout.pid)).toBe(`${agent.pid}`);
  } finally {
    if (agent.kill()) await once(agent, 'exit');
  }
});

test('a server that joins again gets its new outer address into its certificate', async () => {
  const cluster = await startCluster(oldCa);
  const { layout } = await joinAs('server', cluster);
  await joinAs('server', cluster, { 'outer-address': '192.0.2.9' });
  expect(namesIn(read(layout.certificate)).addresses).toContain('192.0.2.9');
  expect(read(layout.config)).toContain('outer = "192.0.2.9"');
});
