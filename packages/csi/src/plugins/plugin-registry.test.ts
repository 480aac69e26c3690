import { beforeEach, expect, test } from '@jest/globals';
import { silentLogger } from '@steppe/runtime';
import { SimClock } from '@steppe/runtime/simulation';
import { CsiCallError } from '../plugin-client/call-error.js';
import type { PluginClient } from '../plugin-client/plugin-client.js';
import type { InstanceRecord } from './plugin-instance.js';
import { PluginRegistry } from './plugin-registry.js';

const records = new Map<string, InstanceRecord>();
const down = new Set<string>();
let clock: SimClock;
let registry: PluginRegistry;
let changes: number;

const connect = (name: string): Partial<PluginClient> => ({
  probe: async () => {
    if (down.has(name)) throw new CsiCallError('Probe', { code: 'UNAVAILABLE', message: `down at ${clock.now()}` });
    return true;
  },
  describe: async () => ({ provider: 'p', providerVersion: '1', requiresController: true, requiresTopologies: false }),
  controllerCapabilities: async () => [],
  nodeCapabilities: async () => [],
  nodeInfo: async () => ({ externalNodeId: 'n', maxVolumes: 0, topology: {} }),
});

function restart(): Promise<void> {
  clock = new SimClock();
  changes = 0;
  registry = new PluginRegistry({
    clock,
    logger: silentLogger,
    connect: (name) => connect(name) as PluginClient,
    onChange: () => (changes += 1),
    store: {
      load: async () => [...records.values()],
      save: async (name, record) => void records.set(name, record),
      remove: async (name) => void records.delete(name),
    },
  });
  return registry.restore();
}

function add(name: string, createIndex = 1, type = 'monolith'): Promise<void> {
  registry.add({ name, allocId: name, pluginId: 'dir', type, createIndex, baseDir: '/base' }, () => undefined);
  return clock.advance(0);
}

const registered = () => registry.registration.csiNodePlugins?.['dir'];

beforeEach(() => {
  records.clear();
  down.clear();
  return restart();
});

test.each([
  ['controller', ['csiControllerPlugins']],
  ['node', ['csiNodePlugins']],
  ['monolith', ['csiControllerPlugins', 'csiNodePlugins']],
])('registers a %s soon after it listens', async (type, keys) => {
  down.add('a');
  await add('a', 1, type);
  await clock.advance(10_000);
  expect(registry.registration).toEqual({});
  down.clear();
  await clock.advance(250);
  expect(Object.keys(registry.registration)).toEqual(keys);
});

test('registers again only when the health changes', async () => {
  await add('a');
  await clock.advance(100_000);
  down.add('a');
  await clock.advance(100_000);
  expect([changes, registered()?.healthy]).toEqual([2, false]);
  down.clear();
  await clock.advance(5_000);
  expect([changes, registered()?.healthy]).toEqual([3, true]);
});

test('uses the newest healthy instance', async () => {
  await add('new', 2);
  await add('old', 1);
  expect(registered()?.allocId).toBe('new');
  down.add('new');
  await clock.advance(30_000);
  expect(registered()?.allocId).toBe('old');
  await registry.remove('old');
  expect(registered()?.allocId).toBe('new');
});

test('restores a running plugin without a change, and forgets one that is gone', async () => {
  await add('a');
  const before = registry.registration;
  await restart();
  expect(registry.registration).toEqual(before);
  await add('a');
  expect(changes).toBe(0);
  down.add('a');
  await restart();
  expect([registry.registration, records.size, clock.pending]).toEqual([{}, 0, 0]);
});
