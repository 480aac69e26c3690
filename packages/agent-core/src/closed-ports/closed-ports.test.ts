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
  const nft = { isBroken: false };
  cleanups.push(() => removeDirectory(dataDir));
  const startAgent = async (settings: Partial<AgentConfig> = {}) => {
    const logger = new RecordingLogger();
    const ports = new ClosedPorts({
      config: { ...defaults, dataDir, closePorts: true, ...settings },
      clock,
      logger,
      filterOf: (table) => ({
        apply: async ({ admitted }) => {
          if (nft.isBroken) throw new Error('Operation not permitted');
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
