import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { Node } from '@steppe/domain';
import { SeededRandom } from '@steppe/runtime/simulation';
import { ALLOCATIONS, HOST_VOLUMES, NODES } from '@steppe/state/internal';
import { RegionFixture } from '../testing/region-fixture.js';
import { decodeVolume, HostVolumes, usersOf } from './host-volumes.js';

let region: RegionFixture;
beforeEach(async () => {
  region = new RegionFixture();
  await region.start();
});
afterEach(() => region.stop());

test('a volume is in use until the last task that mounts it has ended, not only until it is told to stop', async () => {
  const hostVolumes = { data: { name: 'data', path: '/srv/data', readOnly: false } };
  await region.addNode('n1', { hostVolumes });
  await region.run({}, { Volumes: { data: { Name: 'data', Type: 'host', Source: 'data' } } });
  await region.settle();
  const [allocation] = region.allocations();
  if (allocation === undefined) throw new Error('nothing was placed');
  const volume = decodeVolume({ ID: 'v1', Name: 'data', Namespace: 'default', NodeID: 'n1' });
  const users = () => usersOf(region.state.snapshot(), volume).map(({ id }) => id);
  for (const [clientStatus, expected] of [
    ['running', [allocation.id]],
    ['complete', []],
  ] as const) {
    await region.state.transact((tx) => tx.put(ALLOCATIONS, { ...allocation, desiredStatus: 'stop', clientStatus }));
    expect(users()).toEqual(expected);
  }
});

test('a volume whose node does not answer stays marked for deletion, because the node may still delete it', async () => {
  await region.addNode('n1', { attributes: { 'plugins.host_volume.mkdir.version': '0.0.1' } });
  const { state, clock } = region;
  const volumes = new HostVolumes({ state, clock, random: new SeededRandom(1) });
  const signal = new AbortController().signal;
  const id = '0d4a5d5c-8f0e-4a0b-9f0e-3f6a3d1c2b1a';
  const volume = decodeVolume({ ID: id, Name: 'data', Namespace: 'default', NodeID: 'n1', PluginID: 'mkdir' });
  await state.transact((tx) => tx.put(HOST_VOLUMES, { ...volume, step: 'keep', problem: '' }));
  const deleted = volumes.delete(volume, { force: false, signal });
  const refusal = expect(deleted).rejects.toThrow('its node has not responded yet and will delete it later');
  await clock.advance(61_000);
  await refusal;
  expect(state.snapshot().get(HOST_VOLUMES, id)?.step).toBe('delete');
});

describe('deleting a volume does not wait for a node', () => {
  const id = '0d4a5d5c-8f0e-4a0b-9f0e-3f6a3d1c2b1a';
  const volume = decodeVolume({ ID: id, Name: 'data', Namespace: 'default', NodeID: 'n1', PluginID: 'mkdir' });
  const step = () => region.state.snapshot().get(HOST_VOLUMES, id)?.step;
  const remove = (force: boolean) =>
    new HostVolumes({ state: region.state, clock: region.clock, random: new SeededRandom(1) }).delete(volume, {
      force,
      signal: new AbortController().signal,
    });
  beforeEach(() => region.state.transact((tx) => tx.put(HOST_VOLUMES, { ...volume, step: 'keep', problem: '' })));

  test('that was removed', async () => {
    await expect(remove(false)).rejects.toThrow('volume cannot be removed from unknown node without force=true');
    expect(step()).toBe('keep');
    await remove(true);
    expect(step()).toBeUndefined();
  });

  test('that is down', async () => {
    await region.addNode('n1');
    await region.state.transact((tx) => tx.put(NODES, { ...(tx.get(NODES, 'n1') as Node), status: 'down' }));
    await expect(remove(false)).rejects.toThrow('will delete it later');
    expect(step()).toBe('delete');
  });
});
