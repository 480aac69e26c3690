import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { STORED_ALLOCATION_WIRE } from '@steppe/domain';
import { ALLOCATIONS, CSI_ATTACHMENTS, CSI_VOLUMES, csiAttachmentKey } from '@steppe/state/internal';
import { errorMessage } from '@steppe/values';
import { csiPluginOf, csiVolumeOf, runningPlugin } from '../testing/csi-rows.js';
import { RegionFixture } from '../testing/region-fixture.js';
import { CsiPluginCalls } from './plugin-calls.js';
import { VolumeLocks } from './volume-locks.js';
import { VolumeRemovals } from './volume-removals.js';

const KEY = { namespace: 'default', id: 'data' };
const STUCK = CSI_ATTACHMENTS.codec.decode(
  '{"namespace":"default","volumeId":"data","nodeId":"gone","nodeName":"alder","status":"detaching","problem":"no plugin"}',
);
const { signal } = new AbortController();

let region: RegionFixture;
let removals: VolumeRemovals;
let code: string;

beforeEach(async () => {
  region = new RegionFixture({ isScheduling: false });
  await region.start();
  const disks = csiPluginOf({ allocId: 'a', capabilities: ['CREATE_DELETE_VOLUME'] });
  await region.addNode('n1', { csiControllerPlugins: { disks } });
  region.clock.setTicker(5_000, () => void region.beat('n1'));
  await region.run({ ID: 'plugin' }, runningPlugin('controller'));
  const { state, clock } = region;
  await state.transact((tx) => {
    const allocation = { id: 'a', nodeId: 'n1', namespace: 'default', jobId: 'plugin', taskGroup: 'front' };
    tx.put(ALLOCATIONS, { ...STORED_ALLOCATION_WIRE.empty, ...allocation, desiredStatus: 'run' });
    tx.put(CSI_VOLUMES, csiVolumeOf('data'));
  });
  code = 'OK';
  const send = async () => (code === 'OK' ? { reply: {} } : { failure: { code, message: 'no luck' } });
  removals = new VolumeRemovals({ state, clock, calls: new CsiPluginCalls({ state, clock, send }) }, new VolumeLocks());
});
afterEach(() => region.stop());

async function outcome(request: Promise<unknown>): Promise<string> {
  const result = request.then(() => 'done', errorMessage);
  await region.settle(20_000);
  return result;
}

const destroy = () => outcome(removals.delete(KEY, {}, signal));
const isDeleting = () => region.state.snapshot().get(CSI_VOLUMES, 'default/data')?.isDeleting;

test('a delete waits for a volume that is being detached', async () => {
  await region.state.transact((tx) => tx.put(CSI_ATTACHMENTS, STUCK));
  region.clock.setTimer(
    10_000,
    () => void region.state.transact((tx) => tx.delete(CSI_ATTACHMENTS, csiAttachmentKey(STUCK))),
  );
  expect([await destroy(), isDeleting()]).toEqual(['done', undefined]);
});

test('only a forced deregistration gives up an attachment that cannot be removed', async () => {
  await region.state.transact((tx) => tx.put(CSI_ATTACHMENTS, STUCK));
  const reason = 'still being detached from node alder (no plugin)';
  expect(await destroy()).toContain(reason);
  expect(await outcome(removals.detach(KEY, { nodeId: 'gone' }, signal))).toContain(reason);
  expect(await outcome(removals.detach(KEY, { nodeId: 'typo' }, signal))).toBe('Unknown node: typo');
  expect(await outcome(removals.deregister(KEY, { force: false }, signal))).toContain(reason);
  expect(await outcome(removals.deregister(KEY, { force: true }, signal))).toBe('done');
  expect(region.state.snapshot().count(CSI_ATTACHMENTS)).toBe(0);
});

test.each([
  ['FAILED_PRECONDITION', false],
  ['DEADLINE_EXCEEDED', true],
  ['UNAVAILABLE', true],
])('a delete that fails with %s can be repeated', async (failure, mayGoOn) => {
  code = failure;
  expect([await destroy(), isDeleting()]).toEqual([expect.stringContaining(`${failure}: no luck`), mayGoOn]);
  code = 'NOT_FOUND';
  expect([await destroy(), isDeleting()]).toEqual(['done', undefined]);
});

test('a volume whose deletion is unfinished stays unusable until it is deregistered', async () => {
  code = 'DEADLINE_EXCEEDED';
  await destroy();
  code = 'FAILED_PRECONDITION';
  expect([await destroy(), isDeleting()]).toEqual([expect.stringContaining('jobs cannot use it'), true]);
  expect(await outcome(removals.deregister(KEY, { force: false }, signal))).toBe('done');
});
