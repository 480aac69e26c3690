import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { STORED_ALLOCATION_WIRE } from '@steppe/domain';
import { CSI_VOLUME_SPEC_WIRE, type CsiCall } from '@steppe/domain/csi/internal';
import { ALLOCATIONS, CSI_VOLUMES } from '@steppe/state/internal';
import { errorMessage } from '@steppe/values';
import { csiPluginOf, csiVolumeOf, runningPlugin } from '../testing/csi-rows.js';
import { RegionFixture } from '../testing/region-fixture.js';
import { waitForFirstKey } from '../workload/active-key.js';
import { CsiOperations } from './operations.js';
import { CsiPluginCalls } from './plugin-calls.js';

const CALL_MS = 5_000;
const SLOTS = 32;
const { signal: staying } = new AbortController();

let region: RegionFixture;
let operations: CsiOperations;
let sent: string[];

beforeEach(async () => {
  region = new RegionFixture({ isScheduling: false });
  await region.start();
  await region.keys.start();
  await waitForFirstKey(region.state);
  const capabilities = ['CREATE_DELETE_VOLUME', 'CREATE_DELETE_SNAPSHOT', 'EXPAND_VOLUME'];
  await region.addNode('n1', { csiControllerPlugins: { disks: csiPluginOf({ allocId: 'a', capabilities }) } });
  region.clock.setTicker(5_000, () => void region.beat('n1'));
  await region.run({ ID: 'plugin' }, runningPlugin('controller'));
  const { state, clock } = region;
  await state.transact((tx) => {
    const allocation = { id: 'a', nodeId: 'n1', namespace: 'default', jobId: 'plugin', taskGroup: 'front' };
    tx.put(ALLOCATIONS, { ...STORED_ALLOCATION_WIRE.empty, ...allocation, desiredStatus: 'run' });
    tx.put(CSI_VOLUMES, csiVolumeOf('data', { requestedCapabilities: specOf('data').requestedCapabilities }));
  });
  sent = [];
  const send = async (_nodeId: string, { method }: CsiCall) => {
    const externalId = `disk-${sent.push(method)}`;
    await new Promise<void>((resolve) => clock.setTimer(CALL_MS, resolve));
    return { reply: { externalId, capacity: 0, context: {}, snapshotId: '', cloneId: '', topologies: [] } };
  };
  operations = new CsiOperations({ state, clock, calls: new CsiPluginCalls({ state, clock, send }) });
});
afterEach(async () => {
  await region.keys.stop();
  await region.stop();
});

const specOf = (id: string, changes: object = {}) => ({
  ...CSI_VOLUME_SPEC_WIRE.empty,
  namespace: 'default',
  id,
  pluginId: 'disks',
  requestedCapabilities: [{ accessMode: 'single-node-writer', attachmentMode: 'file-system' }],
  ...changes,
});
const write = (operation: 'create' | 'register', id: string, signal: AbortSignal, changes?: object) =>
  operations.writes.write(operation, [specOf(id, changes)], signal);
const outcome = (request: Promise<unknown>): Promise<string> => request.then(() => 'done', errorMessage);
const volume = (id: string) => region.state.snapshot().get(CSI_VOLUMES, `default/${id}`);

test.each<[string, (signal: AbortSignal) => Promise<unknown>]>([
  ['creation', (signal) => write('create', 'new', signal)],
  ['creation under a name that is being created', (signal) => write('create', 'new', signal, { name: 'busy' })],
  ['registration', (signal) => write('register', 'new', signal, { externalId: 'old-disk' })],
  ['expansion', (signal) => write('create', 'data', signal, { requestedCapacityMin: 1_024 })],
  ['deletion', (signal) => operations.removals.delete({ namespace: 'default', id: 'data' }, {}, signal)],
])('%s ends with its caller while the plugin is busy', async (_, request) => {
  void outcome(write('create', 'busy', staying));
  for (let at = 1; at < SLOTS; at += 1)
    void outcome(operations.storage.deleteSnapshot('disks', { snapshotId: `s${at}`, secrets: {} }, staying));
  await region.settle(1_000);
  const caller = new AbortController();
  const result = outcome(request(caller.signal));
  await region.settle(1_000);
  caller.abort(new Error('the caller has left'));
  await region.settle(3 * CALL_MS);
  expect(await result).toContain('the caller has left');
  expect([sent.length, volume('new'), volume('data')?.isDeleting]).toEqual([SLOTS, undefined, false]);
});

test('a volume that the plugin is creating is stored although its caller has left', async () => {
  const caller = new AbortController();
  void outcome(write('create', 'new', caller.signal));
  await region.settle(1_000);
  caller.abort();
  await region.settle(CALL_MS);
  expect(volume('new')?.externalId).toBe('disk-1');
});

test('a snapshot whose caller has left counts until the plugin has answered', async () => {
  const request = { sourceVolumeId: 'data', pluginId: '', name: 'nightly', secrets: {}, parameters: {} };
  const caller = new AbortController();
  for (const signal of [caller.signal, staying])
    void outcome(operations.storage.createSnapshots('default', [request], signal));
  await region.settle(1_000);
  caller.abort();
  await region.settle(1_000);
  expect(sent).toHaveLength(1);
  await region.settle(2 * CALL_MS);
  expect(sent).toHaveLength(2);
});

test('of several requests for a volume that must be new, only the first succeeds', async () => {
  const spec = specOf('new', { externalId: 'old-disk' });
  const verbs = ['create', 'create', 'register'] as const;
  const outcomes = Promise.all(verbs.map((verb) => outcome(operations.writes.write(verb, [spec], staying, 0))));
  await region.settle(2 * CALL_MS);
  expect(await outcomes).toEqual(['done', 'the volume exists already', 'the volume exists already']);
  expect(sent).toHaveLength(1);
});
