import { expect, test } from '@jest/globals';
import type { Member } from '@steppe/domain';
import { deferCleanup, SimClock } from '@steppe/testing';
import { AdmittedAddresses } from './admitted-addresses.js';

const [STORED, SEED, NODE, PEER] = ['203.0.113.1', '203.0.113.2', '203.0.113.3', '203.0.113.4'];

async function startServer({ isEnabled = true, isLoaded = true } = {}) {
  const clock = new SimClock();
  const listeners = new Set<() => void>();
  const onDidChange = (listener: () => void) => {
    listeners.add(listener);
    return () => void listeners.delete(listener);
  };
  const state = { isLoaded, catchUp: async () => undefined };
  const region = { nodes: [NODE], status: 'alive', admitted: undefined as readonly string[] | undefined };
  const service = new AdmittedAddresses({
    seeds: [SEED],
    ports: { isEnabled, region: new Set([STORED]), setRegion: async (all) => void (region.admitted = [...all]) },
    addresses: { list: () => region.nodes, onDidChange } as never,
    membership: { members: () => [{ address: PEER, status: region.status, tags: {} } as Member], onDidChange },
    state,
    clock,
  });
  deferCleanup(() => void service.stop());
  await service.start();
  await clock.advance(1);
  const notify = (): void => {
    for (const listener of listeners) listener();
  };
  return { clock, state, region, service, notify };
}

test('the stored addresses and the seeds are admitted only until the server has the state', async () => {
  const { clock, state, region } = await startServer({ isLoaded: false });
  await clock.advance(60_000);
  expect(region.admitted).toEqual([STORED, SEED, NODE, PEER]);
  state.isLoaded = true;
  await clock.advance(60_000);
  expect(region.admitted).toEqual([NODE, PEER]);
});

test('a removed node and a server that has left lose their admission, but a failed server keeps it', async () => {
  const { region, notify } = await startServer();
  Object.assign(region, { nodes: [], status: 'failed' });
  notify();
  expect(region.admitted).toEqual([PEER]);
  region.status = 'left';
  notify();
  expect(region.admitted).toEqual([]);
});

test('a stopped server, and one with open ports, change no rules', async () => {
  const { region, service, notify } = await startServer();
  await service.stop();
  region.nodes = [];
  notify();
  expect(region.admitted).toEqual([NODE, PEER]);
  expect((await startServer({ isEnabled: false })).region.admitted).toBeUndefined();
});
