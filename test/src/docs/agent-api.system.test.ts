import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { deriveClientKey } from '@steppe/rpc/internal';
import { createTempDirectory, eventually } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { newCa, writeTlsFiles } from '../certificates/issuing-agents.js';
import { secretOf, startServerAgent, startWorkerAgent, type TestAgent } from '../kit/test-agent.js';
import { curlSamples } from './curl-samples.js';
import { sampleMismatch } from './sample-mismatch.js';

const FILE = new URL('../../../docs/reference/agent-api.md', import.meta.url);
/** The gossip key in the samples. */
const KEY = new Secret('cg8StVXbQJ0gPvMd9o7yrg==');

const samples = curlSamples(readFileSync(FILE, 'utf8'));
const directory = createTempDirectory();
const agents: TestAgent[] = [];
/** Variables and addresses in the samples, with their values in this test. */
let values: Readonly<Record<string, string>>;

beforeAll(async () => {
  const server = await startServer('server-1', 'global');
  const south = await startServer('server-2', 'south');
  const rpcAddress = `127.0.0.1:${(await fetchMember(server)).Tags.port}`;
  const client = await startWorkerAgent({
    tokens: {},
    environment: { DB_PASSWORD: 'secret', LANG: 'C.UTF-8' },
    settings: { client: { servers: [rpcAddress], key: deriveClientKey(KEY) } },
  });
  agents.push(client);
  const nodeId = await eventually(async () => {
    const [node] = (await server.request('/v1/nodes', { token: 'root' })).json() as { readonly ID: string }[];
    if (node === undefined) throw new Error('the client has not registered');
    return node.ID;
  });
  values = {
    $SERVER: server.url,
    $CLIENT: client.url,
    $RENEWING: (await startRenewingServer()).url,
    $NODE_ID: nodeId,
    $AUTH: `X-Nomad-Token: ${secretOf('root')}`,
    '10.0.0.11:4647': rpcAddress,
    '10.0.1.11:4648': `127.0.0.1:${(await fetchMember(south)).Port}`,
  };
});

afterAll(async () => {
  for (const agent of agents.toReversed()) await agent.stop();
});

// The samples run in the order of the page. Each can be repeated until the agents are ready for it.
test.each(samples.map((sample) => [sample.command, sample] as const))('%s', async (_, sample) => {
  const { method, body = null, response: shown } = sample;
  const url = expand(sample.url);
  // An address that was not replaced would be contacted.
  expect(url).not.toMatch(/[/=]10\./);
  const headers = sample.headers.map((line) => expand(line).split(': ') as [string, string]);
  await eventually(async () => {
    const real = await fetch(url, { method, headers, body });
    const text = await real.text();
    expect({ status: real.status, text }).toMatchObject({ status: shown.status });
    const names = shown.headers.map((line) => line.replace(/: .*/, ''));
    expect(names.map((name) => `${name}: ${real.headers.get(name)}`)).toEqual(shown.headers);
    if (shown.status !== 200) expect(text).toBe(shown.body);
    else if (!sample.command.includes(' -o ')) expect(sampleMismatch(shown.body, text)).toBeUndefined();
  });
});

const expand = (text: string): string =>
  Object.entries(values).reduce((result, [name, value]) => result.replaceAll(name, value), text);

async function startServer(name: string, region: string): Promise<TestAgent> {
  const server = { encrypt: KEY, gossipProfile: 'local', numSchedulers: 1 };
  const logFile = join(directory, `${name}.log`);
  const agent = await startServerAgent({ tokens: {}, settings: { name, region, logFile, server } });
  agents.push(agent);
  return agent;
}

async function startRenewingServer(): Promise<TestAgent> {
  const file = await writeTlsFiles(directory, await newCa(), { role: 'server', hosts: [], ageHours: 0 });
  const files = { caFile: file('ca'), caKeyFile: file('ca-key'), certFile: file('cert'), keyFile: file('key') };
  const agent = await startServerAgent({ tokens: {}, settings: { tls: { rpc: true, autoRenew: true, ...files } } });
  agents.push(agent);
  return agent;
}

async function fetchMember(server: TestAgent): Promise<{ Port: number; Tags: { port: string } }> {
  const { member } = (await server.request('/v1/agent/self', { token: 'root' })).json();
  return member;
}
