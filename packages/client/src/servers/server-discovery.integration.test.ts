import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { noMetrics } from '@steppe/runtime';
import { createTempDirectory, RecordingLogger, SimClock } from '@steppe/testing';
import { ClientRuntimeImpl } from '../runtime/client-runtime-impl.js';
import { FakeServerLink } from '../testing/fake-server-link.js';
import { FixedRandom } from '../testing/fixed-random.js';

const NODE = {
  datacenter: 'dc1',
  name: 'n1',
  nodeClass: '',
  nodePool: 'default',
  meta: {},
  reserved: { cpuShares: 0, memoryMb: 0, diskMb: 0, ports: '' },
  minDynamicPort: 20_000,
  maxDynamicPort: 32_000,
  httpAddress: '10.0.0.9:4646',
  tlsEnabled: false,
};
const [A, B, C] = ['10.0.0.1:4647', '10.0.0.2:4647', '10.0.0.3:4647'] as const;

let stateDirectory: string;
const running: ClientRuntimeImpl[] = [];
const stop = () => Promise.all(running.splice(0).map((client) => client.stop()));
beforeEach(() => {
  stateDirectory = createTempDirectory();
});
afterEach(async () => {
  await stop();
});

async function start(seeds: readonly string[], alive: readonly string[], hosts = new Map<string, string>()) {
  const clock = new SimClock();
  const logger = new RecordingLogger();
  const link = new FakeServerLink({ clock });
  const setAlive = (servers: readonly string[]): void => {
    link.reply = { ...link.reply, servers };
    link.onCall = ({ server }) => {
      if (!servers.includes(server)) throw new Error('connection refused');
    };
  };
  setAlive(alive);
  const resolve = async (host: string): Promise<string> => {
    if (host.endsWith('.hangs')) await new Promise(() => undefined);
    if (host.endsWith('.example') && !hosts.has(host)) throw new Error('no such host');
    return hosts.get(host) ?? host;
  };
  const client = new ClientRuntimeImpl(
    { node: NODE, seeds: () => seeds, stateFolder: stateDirectory },
    { link, fingerprinters: [], resolve, clock, logger, random: new FixedRandom(0.5), metrics: noMetrics },
  );
  running.push(client);
  await client.start({ signal: new AbortController().signal });
  /** Lets ten minutes pass, and waits for the disk on the way. */
  const wait = async (): Promise<void> => {
    for (let step = 0; step < 10; step += 1) {
      await clock.advance(60_000);
      await client.rememberedServers();
    }
  };
  await wait();
  return { client, link, logger, setAlive, wait };
}

test('a name that hangs delays neither the other servers nor the stop', async () => {
  const { client, logger } = await start(['a.hangs', A], [A, B]);
  expect(client.pendingRegistration()).toBeUndefined();
  expect(logger.lines).toContainEqual(expect.objectContaining({ level: 'warn', fields: { address: 'a.hangs' } }));
  await stop();
  expect((await start(['a.hangs', A], [B])).client.servers()).toEqual([B]);
  await start(['a.hangs'], []);
});

describe('a restarted client', () => {
  test('finds the other servers after its configured one is lost', async () => {
    await start([A], [A, B, C]);
    await stop();
    const { client } = await start([A], [C]);
    expect(client.pendingRegistration()).toBeUndefined();
    expect(client.servers()).toEqual([C]);
  });

  test('finds them when the configured name no longer resolves', async () => {
    await start(['a.example'], [A, B], new Map([['a.example', '10.0.0.1']]));
    await stop();
    expect((await start(['a.example'], [B])).client.servers()).toEqual([B]);
  });

  test('calls only the configured servers after they have been changed', async () => {
    await start([A], [A, B]);
    await stop();
    const { link } = await start([C], [A, B]);
    expect(new Set(link.calls.map(({ server }) => server))).toEqual(new Set([C]));
  });
});

describe('a running client', () => {
  test('resolves its configured names again when all servers fail, and is quiet until then', async () => {
    const hosts = new Map([['a.example', '10.0.0.1']]);
    const { client, logger, setAlive, wait } = await start(['a.example'], [A, B], hosts);
    const before = logger.messages().length;
    hosts.clear();
    setAlive([C]);
    await wait();
    const news = logger.messages().slice(before);
    expect(news.filter((message) => message === 'server list changed')).toEqual([]);
    expect(logger.messages('warn').filter((message) => message.includes('unusable'))).toHaveLength(1);
    hosts.set('a.example', '10.0.0.3');
    await wait();
    expect(client.servers()).toEqual([C]);
  });

  test('keeps to the servers of an operator while one of them works', async () => {
    const { client, link, setAlive, wait } = await start([A], [A]);
    setAlive([B, C]);
    await client.setServers([B, C]);
    const [lost] = client.servers();
    link.onCall = ({ server }) => {
      if (server === lost) throw new Error('connection refused');
    };
    const before = link.calls.length;
    await wait();
    expect(link.calls.slice(before).map(({ server }) => server)).not.toContain(A);
  });
});

describe('servers with two addresses', () => {
  const OUTER = { [A]: '192.0.2.1:4647', [B]: '192.0.2.2:4647', [C]: '192.0.2.3:4647' };

  async function startBehindNat(seed: string, reachable: readonly string[]) {
    const started = await start([seed], [seed]);
    const change = async (servers: readonly string[], alive: readonly string[]): Promise<readonly string[]> => {
      started.setAlive(alive);
      started.link.reply = { ...started.link.reply, servers, outerServers: OUTER };
      await started.wait();
      return started.client.servers().toSorted();
    };
    return { servers: await change([A, B], reachable), change };
  }

  test('a client outside uses the outer ones, also of a replacement and after a restart', async () => {
    const { servers, change } = await startBehindNat(OUTER[A], Object.values(OUTER));
    expect(servers).toEqual([OUTER[A], OUTER[B]]);
    expect(await change([B, C], [OUTER[B], OUTER[C]])).toEqual([OUTER[B], OUTER[C]]);
    await stop();
    expect((await start([OUTER[A]], [OUTER[C]])).client.servers()).toEqual([OUTER[C]]);
  });

  test('a client prefers the inner ones for as long as they answer', async () => {
    const all = [A, B, ...Object.values(OUTER)];
    const { servers, change } = await startBehindNat(OUTER[A], all);
    expect(servers).toEqual([A, B]);
    expect(await change([A, B], Object.values(OUTER))).toEqual([OUTER[A], OUTER[B]]);
    expect(await change([A, B], all)).toEqual([A, B]);
  });
});
