import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { CSI_ATTACHMENTS, CSI_VOLUMES, csiAttachmentKey } from '@steppe/state/internal';
import { csiVolumeOf, runningPlugin, usingVolume, withCsiPlugin } from '../testing/csi-rows.js';
import { RegionFixture } from '../testing/region-fixture.js';

const ATTACHMENT = {
  namespace: 'default',
  volumeId: 'data',
  nodeId: 'n1',
  nodeName: 'n1',
  externalNodeId: 'machine',
  pluginId: 'disks',
  usesController: true,
  accessMode: 'single-node-writer',
  attachmentMode: 'file-system',
  status: 'attached',
  publishContext: {},
  problem: '',
} as const;

let region: RegionFixture;
beforeEach(async () => {
  region = new RegionFixture();
  await region.start();
  await region.addNode('n1', withCsiPlugin());
  await region.addNode('n2', { ...withCsiPlugin({ healthy: false }), datacenter: 'dc2' });
  await region.state.transact((tx) => {
    tx.put(CSI_VOLUMES, csiVolumeOf('data'));
    tx.put(CSI_ATTACHMENTS, ATTACHMENT);
  });
});
afterEach(() => region.stop());

/** Advances the clock while the nodes send heartbeats and end what is stopped. */
async function wait(seconds = 10): Promise<void> {
  for (let waited = 0; waited < seconds; waited += 5) {
    await Promise.all([region.beat('n1'), region.beat('n2'), region.settle(5_000)]);
    for (const each of [...region.allocations(), ...region.allocations('plugin')]) {
      if (each.desiredStatus === 'stop' && each.clientStatus !== 'complete') await region.report(each, 'complete');
    }
  }
}

async function run(plugin: object, user: object = {}): Promise<void> {
  await region.run({ ID: 'plugin', Datacenters: ['dc1'], ...plugin }, runningPlugin('monolith'));
  await region.run(user, usingVolume());
  await wait();
  for (const id of ['web', 'plugin']) await region.passAll(id);
}

async function drain(spec: object = {}, id = 'n1'): Promise<void> {
  await region.availability.setDrain(id, {
    spec: { deadlineMs: 0, ignoreSystemJobs: false, ...spec },
    markEligible: false,
    meta: {},
  });
  await wait();
}

async function detach(): Promise<void> {
  await region.state.transact((tx) => tx.delete(CSI_ATTACHMENTS, csiAttachmentKey(ATTACHMENT)));
  await wait();
}

const left = (): readonly string[] => [
  ...['web', 'plugin'].filter((id) => region.live(id).length > 0),
  ...(region.node('n1')?.drain ? ['drain'] : []),
];

test.each([
  ['system', 'service', 0],
  ['system', 'system', 0],
  ['service', 'system', 0],
  ['batch', 'batch', -1],
])(
  'a %s plugin stops after the volume of a %s job is detached, with a deadline of %d',
  async (plugin, user, deadlineMs) => {
    await run({ Type: plugin }, { Type: user });
    await drain({ deadlineMs });
    expect(left()).toEqual(['plugin', 'drain']);
    await detach();
    expect(left()).toEqual([]);
  },
);

test('a volume that stays attached delays the end of a drain by two minutes', async () => {
  await run({ Type: 'system' });
  await drain({ deadlineMs: 10_000 });
  await wait(110);
  expect(left()).toEqual(['plugin', 'drain']);
  await wait(20);
  expect(left()).toEqual([]);
});

test.each([
  ['service', ['plugin', 'drain']],
  ['system', ['web', 'plugin']],
])('a drain that ignores system jobs waits only for volumes that leave: %s', async (Type, expected) => {
  await run({ Type: 'system' }, { Type });
  await drain({ ignoreSystemJobs: true });
  expect(left()).toEqual(expected);
});

test('the last controller waits for the volumes of other draining nodes', async () => {
  await run({ Datacenters: ['dc2'] });
  for (const id of ['n1', 'n2']) await drain({}, id);
  expect(left()).toEqual(['plugin', 'drain']);
  await detach();
  expect(left()).toEqual([]);
});
