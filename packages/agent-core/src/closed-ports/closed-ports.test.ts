import { afterEach, expect, test } from '@jest/globals';
import { defaultAgentConfig, type AgentConfig } from '@steppe/config';
import { createTempDirectory, RecordingLogger, removeDirectory, SimClock } from '@steppe/testing';
import { ClosedPorts } from './closed-ports.js';

const [NODE, GUEST] = ['203.0.113.21', '203.0.113.99'];
const cleanups: (() => unknown)[] = [];

afterEach(async () => {
  for (const cleanup of cleanups.splice(0).toReversed()) await cleanup();
});

/** A machine whose firewall is a map from each table to the addresses that it admits. */
function createMachine() {
  const [defaults, dataDir, clock] = [defaultAgentConfig(), createTempDirectory(), new SimClock()];
  const tables = new Map<string, readonly string[]>();
  const nft = { isBroken: false, closed: {} };
  cleanups.push(() => removeDirectory(dataDir));
  const startAgent = async (settings: Partial<AgentConfig> = {}) => {
    const logger = new RecordingLogger();
    const ports = new ClosedPorts({
      config: { ...defaults, dataDir, closePorts: true, ...settings },
      clock,
      logger,
      filterOf: (table) => ({
        apply: async ({ admitted, ...closed }) => {
          if (nft.isBroken) throw new Error('Operation not permitted');
          nft.closed = closed;
          tables.set(table, [...admitted]);
        },
        stop: async () => undefined,
        remove: async () => void tables.delete(table),
      }),
    });
    cleanups.push(() => ports.stop());
    await ports.restore();
    await ports.start();
    return { ports, faults: () => logger.faults.messages };
  };
  return { defaults, clock, tables, nft, startAgent };
}

test('a guest is admitted for ten minutes, and only the region after a reboot', async () => {
  const { clock, tables, startAgent } = createMachine();
  const { ports } = await startAgent();
  await ports.setRegion([NODE]);
  await ports.admit(`::ffff:${GUEST}`);
  expect([...tables]).toEqual([['steppe-agent-4646', [NODE, GUEST]]]);
  await clock.advance(620_000);
  expect([...tables.values()]).toEqual([[NODE]]);
  expect([NODE, GUEST, '127.0.0.1'].map((address) => ports.isOutsider(address))).toEqual([false, true, false]);
  await ports.admit(GUEST);
  await ports.stop();
  tables.clear();
  await startAgent();
  expect([...tables.values()]).toEqual([[NODE]]);
});

test('the table follows the HTTP port, and is removed when the key is off', async () => {
  const { defaults, tables, startAgent } = createMachine();
  await (await startAgent()).ports.stop();
  await (await startAgent({ ports: { ...defaults.ports, http: 5646 } })).ports.stop();
  expect([...tables.keys()]).toEqual(['steppe-agent-5646']);
  const { ports } = await startAgent({ closePorts: false });
  await ports.admit(GUEST);
  expect([tables.size, ports.isOutsider(GUEST)]).toEqual([0, false]);
});

test('an agent that cannot write the rules says so until it can', async () => {
  const { clock, nft, startAgent } = createMachine();
  nft.isBroken = true;
  const { ports, faults } = await startAgent();
  expect([ports.isInForce, faults()]).toEqual([false, [expect.stringContaining('CAP_NET_ADMIN')]]);
  nft.isBroken = false;
  await clock.advance(10_000);
  expect([ports.isInForce, faults()]).toEqual([true, []]);
});

test('a server without TLS stays open, because no machine could ask it for admission', async () => {
  const { defaults, tables, startAgent } = createMachine();
  const { faults } = await startAgent({ server: { ...defaults.server, enabled: true } });
  expect([tables.size, faults()]).toEqual([0, [expect.stringContaining('tls.http')]]);
});

test('a client closes its API, and a server all its other ports', async () => {
  const { defaults, nft, startAgent } = createMachine();
  await startAgent();
  expect(nft.closed).toEqual({ tcp: [4646], udp: [] });
  const tls = { ...defaults.tls, http: true, rpc: true };
  const server = { ...defaults.server, enabled: true };
  await startAgent({ tls, server });
  expect(nft.closed).toEqual({ tcp: [4647, 4648, server.state.etcd.peerPort], udp: [4648] });
  const etcd = { ...server.state.etcd, addresses: ['https://203.0.113.5:2379'] };
  await startAgent({ tls, server: { ...server, state: { ...server.state, etcd } } });
  expect(nft.closed).toEqual({ tcp: [4647, 4648], udp: [4648] });
});

test.each([
  ['tls.http and tls.rpc', true, { http: true, rpc: false }, {}],
  ['tls.http and tls.rpc', true, { http: false, rpc: true }, {}],
  ['fixed ports', true, { http: true, rpc: true }, { serf: 0 }],
  ['fixed ports', false, {}, { http: 0 }],
])('an agent that needs %s stays open, and says so (server: %s, %j, %j)', async (text, enabled, tls, ports) => {
  const { defaults, tables, startAgent } = createMachine();
  const { faults } = await startAgent({
    server: { ...defaults.server, enabled },
    tls: { ...defaults.tls, ...tls },
    ports: { ...defaults.ports, ...ports },
  });
  expect([tables.size, faults()]).toEqual([0, [expect.stringContaining(text)]]);
});

test('the ports stay closed while the agent is stopped, unless no later agent could open them', async () => {
  for (const [settings, count] of [
    [{}, 1],
    [{ dataDir: '' }, 0],
  ] as const) {
    const { tables, startAgent } = createMachine();
    await (await startAgent(settings)).ports.stop();
    expect(tables.size).toBe(count);
  }
});

test('a restart does not open the ports, even if the new agent cannot write the rules', async () => {
  const { tables, nft, startAgent } = createMachine();
  await (await startAgent()).ports.stop();
  nft.isBroken = true;
  await startAgent();
  expect(tables.size).toBe(1);
});

test('a guest keeps its admission for the whole time, and a node loses its own with its place in the region', async () => {
  const { clock, tables, startAgent } = createMachine();
  const { ports } = await startAgent();
  await ports.setRegion([NODE]);
  await ports.admit(GUEST);
  await clock.advance(580_000);
  await ports.setRegion([]);
  expect([[...tables.values()], ports.isOutsider(GUEST), ports.isOutsider(NODE)]).toEqual([[[GUEST]], false, true]);
});

test('an agent whose rules fail later no longer reports its ports as closed', async () => {
  const { nft, startAgent } = createMachine();
  const { ports } = await startAgent();
  nft.isBroken = true;
  await ports.setRegion([NODE]);
  expect(ports.isInForce).toBe(false);
});
