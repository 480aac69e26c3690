import { expect } from '@jest/globals';
import { eventually } from '@steppe/testing';
import type { Layer } from '@steppe/config';
import type { RpcSecurity } from '@steppe/rpc';
import { readFileSync } from 'node:fs';
import { tlsFixture } from '../kit/agent-config.js';
import { startServerAgent, startWorkerAgent, type TestAgent, type TestAgentOptions } from '../kit/test-agent.js';

/** The regions in the certificates of the fixtures. */
export const NORTH = 'global';
const SOUTH = 'elsewhere';

export interface RegionsOptions extends TestAgentOptions {
  /** How agents authenticate each other; default: not at all, because they are on one machine. */
  readonly security?: 'none' | 'certificates';
  /** Settings only for the server of south. */
  readonly southSettings?: Layer;
}

export interface TwoRegions {
  readonly north: TestAgent;
  readonly south: TestAgent;
  /** Two client agents in north. */
  readonly workers: readonly [TestAgent, TestAgent];
  /** RPC address of the server of north, as `host:port`. */
  readonly rpcAddress: string;
  readonly nodeIds: readonly [string, string];
  stop(): Promise<void>;
}

/** Starts two joined regions with one server each, and two workers connected to the server of north. */
export async function startTwoRegions({
  security = 'none',
  southSettings = {},
  ...options
}: RegionsOptions = {}): Promise<TwoRegions> {
  const start = (
    create: (options: TestAgentOptions) => Promise<TestAgent>,
    name: string,
    region: string,
    certificate: string,
    settings: NonNullable<TestAgentOptions['settings']>,
  ): Promise<TestAgent> =>
    create({
      ...options,
      settings: {
        name,
        region,
        enableDebug: true,
        ...(security === 'certificates' ? { tls: tlsOf(certificate) } : {}),
        ...options.settings,
        ...settings,
      },
    });
  const server = { server: { gossipProfile: 'local', enabled: true, bootstrapExpect: 1 } };
  const [north, south] = [
    await start(startServerAgent, 'alder', NORTH, 'server-global', server),
    await start(startServerAgent, 'birch', SOUTH, 'server-wrong-region', { ...server, ...southSettings }),
  ];
  const { Members } = (await north.request('/v1/agent/members', { token: 'root' })).json() as {
    Members: { Addr: string; Port: number; Tags: { port: string } }[];
  };
  const [own] = Members;
  const joined = await south.request(`/v1/agent/join?address=${own?.Addr}:${own?.Port}`, {
    method: 'PUT',
    token: 'root',
  });
  expect(joined.json()).toMatchObject({ num_joined: 1 });
  const rpcAddress = `127.0.0.1:${own?.Tags.port}`;
  const client = { client: { enabled: true, servers: [rpcAddress] } };
  const workers = [
    await start(startWorkerAgent, 'w1', NORTH, 'client', client),
    await start(startWorkerAgent, 'w2', NORTH, 'client', client),
  ] as const;
  const nodeIds = await eventually(async () => {
    const nodes = (await north.request('/v1/nodes', { token: 'root' })).json() as { ID: string; Name: string }[];
    const ids = ['w1', 'w2'].map((name) => nodes.find(({ Name }) => Name === name)?.ID ?? '');
    // An empty id would be answered by north itself.
    expect(ids).not.toContain('');
    for (const id of ids) {
      expect((await north.request(`/v1/agent/host?node_id=${id}`, { token: 'root' })).status).toBe(200);
    }
    expect((await north.request('/v1/regions')).json()).toEqual([SOUTH, NORTH]);
    return ids as unknown as readonly [string, string];
  });
  // Waits until new leaders have finished their own writes.
  for (const server of [north, south]) {
    await eventually(async () => {
      const { keys } = (await server.request('/.well-known/jwks.json')).json() as { readonly keys: readonly unknown[] };
      if (keys.length === 0) throw new Error('there is no key yet to sign with');
    });
  }
  return {
    north,
    south,
    workers,
    rpcAddress,
    nodeIds,
    stop: async () => {
      await Promise.all(workers.map((worker) => worker.stop()));
      await Promise.all([north.stop(), south.stop()]);
    },
  };
}

const tlsOf = (certificate: string): Layer => ({
  rpc: true,
  verifyServerHostname: true,
  caFile: tlsFixture('ca'),
  certFile: tlsFixture(certificate),
  keyFile: tlsFixture(`${certificate}-key`),
});

/** RPC certificates and checks for the security of the cluster. */
export function rpcSecurity(security: RegionsOptions['security']): RpcSecurity {
  if (security !== 'certificates') return {};
  const pem = (name: string): Buffer => readFileSync(tlsFixture(name));
  const tls = { ca: pem('ca'), cert: pem('client'), key: pem('client-key'), verifyServerHostname: true };
  return { tls: () => tls };
}
