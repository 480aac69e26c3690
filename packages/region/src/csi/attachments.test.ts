import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { STORED_ALLOCATION_WIRE, type Allocation, type Node } from '@steppe/domain';
import type { CsiCall } from '@steppe/domain/csi/internal';
import { ALLOCATIONS, CSI_ATTACHMENTS, CSI_VOLUMES, imageOf, imagePieces, NODES } from '@steppe/state/internal';
import { Secret } from '@steppe/values';
import { putCsiHold } from '../import/csi-holds.js';
import { deleteJob } from '../scheduling/job-rows.js';
import { NODE_SECRET, RegionFixture } from '../testing/region-fixture.js';
import { waitForFirstKey } from '../workload/active-key.js';
import { CsiAttachments } from './attachments.js';
import { CsiPluginCalls } from './plugin-calls.js';
import { csiPluginStatus } from './plugins.js';
import { withCurrentAttachments } from './restored-attachments.js';
import { VolumeLocks } from './volume-locks.js';
import { VolumeRemovals } from './volume-removals.js';
import { sealVolumeSecrets } from './volume-secrets.js';

const PLUGIN = {
  allocId: 'plugin',
  healthy: true,
  healthDescription: '',
  updateTimeMs: 0,
  provider: 'disks',
  providerVersion: '1',
  requiresController: true,
  requiresTopologies: false,
  capabilities: ['PUBLISH_UNPUBLISH_VOLUME'],
};

let region: RegionFixture;
let attachments: CsiAttachments;
let calls: CsiPluginCalls;
let sent: (CsiCall & { nodeId: string })[];
let answers: Record<string, () => unknown>;
let alive: Set<string>;

beforeEach(async () => {
  region = new RegionFixture({ isScheduling: false });
  await region.start();
  await region.keys.start();
  [sent, answers, alive] = [[], {}, new Set(['n1', 'n2', 'n3'])];
  // All of them claim to run the controller, but only n3 has its allocation.
  for (const id of alive) {
    const node = { ...PLUGIN, externalNodeId: `vm-${id}`, maxVolumes: 0, topology: {} };
    await region.addNode(id, { csiControllerPlugins: { disks: PLUGIN }, csiNodePlugins: { disks: node } });
  }
  region.clock.setTicker(5_000, () => void Promise.allSettled([...alive].map((id) => region.beat(id))));
  await region.run(
    { ID: 'plugin' },
    { Tasks: [{ Name: 'main', Driver: 'raw_exec', CSIPluginConfig: { ID: 'disks', Type: 'controller' } }] },
  );
  await put('plugin', { nodeId: 'n3' });
  await waitForFirstKey(region.state);
  await region.state.transact((tx) =>
    tx.put(CSI_VOLUMES, {
      ...CSI_VOLUMES.codec.decode('{"namespace":"default","id":"data","pluginId":"disks","externalId":"disk-1"}'),
      fsType: 'ext4',
      requestedCapabilities: [{ accessMode: 'multi-node-single-writer', attachmentMode: 'file-system' }],
      ...sealVolumeSecrets(tx, { secrets: { password: 'sesame' }, mountFlags: ['noatime', 'key=sesame'] }),
    }),
  );
  const send = async (nodeId: string, call: CsiCall) => {
    if (!alive.has(nodeId)) throw new Error('no connection');
    sent.push({ nodeId, ...call });
    return answers[call.method]?.() ?? { reply: { publishContext: { device: 'sdb' }, isReleased: true, problem: '' } };
  };
  const { state, clock, leadership, logger } = region;
  calls = new CsiPluginCalls({ state, clock, send });
  attachments = new CsiAttachments({
    state,
    clock,
    leadership,
    logger,
    calls,
  });
  await attachments.start();
});
afterEach(async () => {
  await attachments.stop();
  await region.keys.stop();
  await region.stop();
});

const put = (id: string, changes: Partial<Allocation>) =>
  region.state.transact((tx) =>
    tx.put(ALLOCATIONS, {
      ...STORED_ALLOCATION_WIRE.empty,
      id,
      namespace: 'default',
      jobId: id,
      taskGroup: 'front',
      desiredStatus: 'run',
      clientStatus: 'running',
      ...region.allocation(id),
      ...changes,
    }),
  );

async function place(
  id: string,
  nodeId: string,
  accessMode = 'single-node-writer',
  { Disconnect, ...request }: Record<string, unknown> = {},
) {
  const data = { Type: 'csi', Source: 'data', AccessMode: accessMode, AttachmentMode: 'file-system', ...request };
  await region.run({ ID: id }, { Volumes: { data }, Disconnect });
  await put(id, {
    nodeId,
    nodeName: nodeId,
    csiClaims: [{ volumeId: 'data', readOnly: false, accessMode, attachmentMode: 'file-system' }],
  });
  return claim(id);
}

async function claim(allocId: string, id = region.allocation(allocId)?.nodeId ?? '') {
  const reply = attachments.claim({ id, secret: NODE_SECRET }, { allocId, volume: 'data' });
  await region.settle(20_000);
  return reply;
}

async function end(id: string, clientStatus = 'complete') {
  await put(id, { clientStatus });
  await region.settle();
}

const rows = () =>
  region.state
    .snapshot()
    .rows(CSI_ATTACHMENTS)
    .map(({ nodeId, status }) => `${nodeId} ${status}`);
const methods = () => sent.map(({ method }) => method);
const fail = (code: string) => () => ({ failure: { code, message: 'no luck' } });
const GRANTED = { status: 'granted' };

test('attaches nothing while Nomad uses the volume', async () => {
  await region.state.transact((tx) => putCsiHold(tx, 'default/data', ['single-node-writer']));
  expect(await place('a', 'n1')).toEqual({ status: 'waiting', reason: expect.stringContaining('import nomad') });
  expect(methods()).toEqual([]);
  await region.state.transact((tx) => putCsiHold(tx, 'default/data', []));
  expect(await claim('a')).toMatchObject(GRANTED);
});

test('attaches once, grants the secrets, and detaches after the node has confirmed', async () => {
  expect(await place('a', 'n1', 'single-node-writer', { MountOptions: { FSType: 'xfs' } })).toMatchObject({
    grant: {
      externalId: 'disk-1',
      readOnly: false,
      secrets: { password: 'sesame' },
      publishContext: { device: 'sdb' },
      capability: { fsType: 'xfs', mountFlags: ['noatime', 'key=sesame'] },
    },
  });
  expect(await claim('a')).toMatchObject(GRANTED);
  const snapshot = region.state.snapshot();
  expect(JSON.stringify([snapshot.rows(CSI_VOLUMES), snapshot.rows(CSI_ATTACHMENTS)])).not.toContain('sesame');
  await end('a');
  const request = { externalNodeId: 'vm-n1', secrets: { password: 'sesame' } };
  expect(sent).toMatchObject([
    { nodeId: 'n3', method: 'ControllerPublishVolume', request },
    { nodeId: 'n1', method: 'ConfirmRelease' },
    { nodeId: 'n3', method: 'ControllerUnpublishVolume', request },
  ]);
  expect(rows()).toEqual([]);
  expect(await claim('a')).toEqual({ status: 'refused', reason: 'the allocation is complete' });
});

test('grants nothing to another node', async () => {
  await place('a', 'n1');
  expect(await claim('a', 'n2')).toEqual({ status: 'refused', reason: 'the allocation is not on this node' });
  const forged = attachments.claim({ id: 'n1', secret: new Secret('wrong') }, { allocId: 'a', volume: 'data' });
  await expect(forged).rejects.toMatchObject({ code: 'NODE_SECRET_MISMATCH' });
});

test.each(['single-node-writer', 'multi-node-single-writer'])(
  'the next %s waits until the last has unmounted',
  async (mode) => {
    await place('a', 'n1', mode);
    await put('a', { desiredStatus: 'stop' });
    expect(await place('b', 'n2', mode)).toEqual({ status: 'waiting', reason: 'in use by allocation a on node n1' });
    answers = { ConfirmRelease: () => ({ reply: { isReleased: false, problem: 'device is busy' } }) };
    await end('a');
    expect(await claim('b')).toEqual({ status: 'waiting', reason: 'detaching from node n1: device is busy' });
    expect(methods()).not.toContain('ControllerUnpublishVolume');
    answers = {};
    await region.settle(15_000);
    expect(await claim('b')).toMatchObject(GRANTED);
    expect(rows()).toEqual(['n2 attached']);
  },
);

test.each([
  ['single-node-writer', 1],
  ['multi-node-multi-writer', 4],
])('a replacement on the same node as %s makes %d calls in all', async (mode, count) => {
  await place('a', 'n1');
  expect(await place('b', 'n1', mode)).toMatchObject({ status: 'waiting' });
  await end('a');
  expect(await claim('b')).toMatchObject({ grant: { capability: { accessMode: mode } } });
  expect(sent).toHaveLength(count);
});

test('a writer joins a reader, and the attachment stays for the last of them', async () => {
  expect(await place('reader', 'n1', 'multi-node-reader-only')).toMatchObject({ grant: { readOnly: true } });
  expect(await place('writer', 'n1', 'multi-node-single-writer')).toMatchObject({ grant: { readOnly: false } });
  await end('writer');
  expect(methods()).toEqual(['ControllerPublishVolume']);
});

test('an unreachable node keeps the volume until it is down', async () => {
  await place('a', 'n1');
  alive.delete('n1');
  await end('a');
  expect(rows()).toEqual(['n1 detaching']);
  await region.settle(60_000);
  expect([region.node('n1')?.status, rows()]).toEqual(['down', []]);
});

test.each(['down', 'disconnected'] as const)(
  'an unknown allocation on a %s node keeps the volume until it is stopped',
  async (status) => {
    await place('a', 'n1');
    alive.delete('n1');
    await end('a', 'unknown');
    await region.state.transact((tx) => tx.put(NODES, { ...(region.node('n1') as Node), status }));
    await region.settle();
    expect(rows()).toEqual(['n1 attached']);
    await put('a', { desiredStatus: 'stop' });
    await region.settle();
    expect(rows()).toEqual([]);
  },
);

test('a new leader undoes an attach of unknown outcome, without the allocation and the node', async () => {
  answers = { ControllerPublishVolume: () => new Promise(() => undefined) };
  expect(await place('a', 'n1')).toEqual({ status: 'waiting', reason: 'attaching to node n1' });
  region.lead(false);
  alive.delete('n1');
  await region.state.transact((tx) => {
    tx.delete(ALLOCATIONS, 'a');
    tx.delete(NODES, 'n1');
  });
  region.lead(true);
  await region.settle();
  expect(sent.at(-1)).toMatchObject({ method: 'ControllerUnpublishVolume', request: { externalNodeId: 'vm-n1' } });
  expect(rows()).toEqual([]);
});

test.each([
  ['NOT_FOUND', 'refused', 'refused'],
  ['INTERNAL', 'waiting', 'refused'],
  ['UNAVAILABLE', 'waiting', 'waiting'],
])('a claim whose attach fails with %s is %s at first, and %s after ten minutes', async (code, first, later) => {
  answers = { ControllerPublishVolume: fail(code) };
  const reason = expect.stringContaining(`ControllerPublishVolume: ${code}: no luck`);
  expect(await place('a', 'n1')).toEqual({ status: first, reason });
  await region.settle(600_000);
  expect(await claim('a')).toEqual({ status: later, reason });
  answers = {};
  await end('a', 'failed');
  expect(await place('b', 'n1')).toMatchObject(GRANTED);
});

test('a malformed reply is a failure', async () => {
  answers = { ControllerPublishVolume: () => ({ reply: { publishContext: 7 } }) };
  expect(await place('a', 'n1')).toEqual({ status: 'waiting', reason: expect.stringContaining('malformed') });
});

test('a restore moves the volume back, after its current node has released it', async () => {
  const { state } = region;
  await place('a', 'n1');
  const image = imageOf(state.index, imagePieces(state.snapshot()));
  await end('a');
  await place('b', 'n2');
  sent = [];
  await state.replace(withCurrentAttachments(image, state.snapshot()));
  expect(await claim('a')).toMatchObject(GRANTED);
  expect(sent).toMatchObject([
    { method: 'ConfirmRelease', nodeId: 'n2' },
    { method: 'ControllerUnpublishVolume', request: { externalNodeId: 'vm-n2' } },
    { method: 'ControllerPublishVolume', request: { externalNodeId: 'vm-n1' } },
  ]);
});

async function detach(id: string, nodeId: string, force = false) {
  const removals = new VolumeRemovals({ state: region.state, clock: region.clock, calls }, new VolumeLocks());
  await Promise.all([
    removals.detach({ namespace: 'default', id }, { nodeId, force }, new AbortController().signal),
    region.settle(20_000),
  ]);
}

test('an operator can detach what the state does not know of', async () => {
  await detach('data', 'n2');
  expect([methods(), rows()]).toEqual([['ConfirmRelease', 'ControllerUnpublishVolume'], []]);
});

test('a disk stays attached while the node uses it as another volume', async () => {
  await region.state.transact((tx) => {
    for (const volume of tx.rows(CSI_VOLUMES)) tx.put(CSI_VOLUMES, { ...volume, id: 'alias' });
  });
  await place('a', 'n1');
  await detach('alias', 'n1');
  expect(methods()).not.toContain('ControllerUnpublishVolume');
  await end('a');
  expect(methods()).toContain('ControllerUnpublishVolume');
});

test('controller calls wait only for those about the same volume or snapshot', async () => {
  answers['DeleteSnapshot'] = () => new Promise(() => undefined);
  const end = new AbortController();
  const pending = ['one', 'one', 'two'].map((snapshotId) =>
    calls.controller('disks', 'DeleteSnapshot', { snapshotId, secrets: {} }, end.signal),
  );
  await region.settle(1);
  expect(sent.map(({ request }) => request)).toMatchObject([{ snapshotId: 'one' }, { snapshotId: 'two' }]);
  end.abort();
  await Promise.allSettled(pending);
});

describe('after the job of its controller is gone', () => {
  async function setControllers(csiControllerPlugins: NonNullable<Node['csiControllerPlugins']>) {
    await region.state.transact((tx) => {
      for (const node of tx.rows(NODES)) tx.put(NODES, { ...node, csiControllerPlugins });
    });
    await region.settle();
  }
  const WAITING = { status: 'waiting', reason: 'CSI plugin disks has no healthy controller' };

  async function removeController(capabilities: string[]) {
    await setControllers({ disks: { ...PLUGIN, capabilities } });
    await setControllers({});
    expect(await place('a', 'n1')).toEqual(WAITING);
    await region.state.transact((tx) => deleteJob(tx, { namespace: 'default', id: 'plugin' }));
  }

  test('a plugin that attaches nothing works without it', async () => {
    await removeController([]);
    expect([await claim('a'), methods()]).toMatchObject([GRANTED, []]);
  });

  test('a plugin that attaches volumes needs it for as long as it has any', async () => {
    await removeController(PLUGIN.capabilities);
    expect(await claim('a')).toEqual(WAITING);
    await region.state.transact((tx) => tx.delete(CSI_VOLUMES, 'default/data'));
    await region.settle();
    expect(csiPluginStatus(region.state.snapshot(), 'disks').requiresController).toBe(false);
  });
});

describe('a purged writer on a lost node', () => {
  const HELD = { status: 'waiting', reason: expect.stringContaining('volume detach -force') };

  async function loseWriter(Replace: boolean, mode = 'single-node-writer') {
    await place('a', 'n1', mode, { Disconnect: { LostAfter: 3_600e9, Replace } });
    await region.settle();
    alive.delete('n1');
    await region.state.transact((tx) => deleteJob(tx, { namespace: 'default', id: 'a' }));
    await region.settle(120_000);
    return place('b', 'n2', mode);
  }

  test('keeps its volume until that is detached by force, also without the node', async () => {
    expect(await loseWriter(false)).toEqual(HELD);
    await region.state.transact((tx) => tx.delete(NODES, 'n1'));
    for (const isLeader of [false, true]) region.lead(isLeader);
    await expect(detach('data', 'n1')).rejects.toThrow('may still write');
    expect(await claim('b')).toEqual(HELD);
    await detach('data', 'n1', true);
    expect(await claim('b')).toMatchObject(GRANTED);
  });

  test('keeps it until the node confirms that it is unmounted', async () => {
    expect(await loseWriter(false)).toEqual(HELD);
    alive.add('n1');
    await region.settle(20_000);
    expect(await claim('b')).toMatchObject(GRANTED);
  });

  test('keeps it beside a reader', async () => {
    await place('reader', 'n1', 'multi-node-reader-only');
    expect(await loseWriter(false, 'multi-node-single-writer')).toEqual(HELD);
  });

  test('gives it up if detaching fences the node, and its group may be replaced', async () => {
    expect(await loseWriter(true)).toMatchObject(GRANTED);
  });
});

describe('without an attach step, the writer on a lost node', () => {
  beforeEach(() =>
    region.state.transact((tx) => {
      const disks = { ...PLUGIN, capabilities: [] };
      for (const node of tx.rows(NODES)) tx.put(NODES, { ...node, csiControllerPlugins: { disks } });
    }),
  );

  async function replaceWriter(mode: string, Disconnect?: object) {
    expect(await place('a', 'n1', mode, { Disconnect })).toMatchObject(GRANTED);
    alive.delete('n1');
    await region.settle(120_000);
    await end('a', 'lost');
    return place('b', 'n2', mode);
  }

  test.each(['single-node-writer', 'single-node-multi-writer', 'multi-node-single-writer'])(
    'keeps a %s volume until an operator vouches that it is gone',
    async (mode) => {
      const reason = expect.stringContaining('"steppe volume detach -force -namespace=default data n1"');
      expect(await replaceWriter(mode)).toEqual({ status: 'waiting', reason });
      await detach('data', 'n1', true);
      expect(await claim('b')).toMatchObject(GRANTED);
    },
  );

  test.each([
    ['multi-node-multi-writer', undefined],
    ['single-node-writer', { StopOnClientAfter: 60e9 }],
  ])('gives up a %s volume with the disconnect block %j', async (mode, disconnect) => {
    expect(await replaceWriter(mode, disconnect)).toMatchObject(GRANTED);
  });

  test('is recorded before it may mount', async () => {
    await place('reader', 'n1', 'multi-node-reader-only');
    await attachments.stop();
    expect(await place('a', 'n1', 'multi-node-single-writer')).toMatchObject({ status: 'waiting' });
  });
});

describe('the mount flags of a volume stay', () => {
  const mount = (...MountFlags: string[]) => place('a', 'n1', 'single-node-writer', { MountOptions: { MountFlags } });

  test('a job adds its flags to those of the volume', async () => {
    expect(await mount('ro,noload', 'nodev')).toMatchObject({
      grant: {
        capability: { mountFlags: ['noatime', 'key=sesame', 'ro', 'noload', 'nodev'] },
        stagingFlags: ['noatime', 'key=sesame', 'nodev'],
      },
    });
  });

  test('a job may repeat them', async () => {
    expect(await mount('key=sesame')).toMatchObject({
      grant: { capability: { mountFlags: ['noatime', 'key=sesame'] } },
    });
  });

  test.each(['suid', 'key=other', 'ro,ip=192.0.2.1', 'noload'])('a job cannot set %s', async (flag) => {
    expect(await mount(flag)).toEqual({ status: 'refused', reason: expect.stringContaining("of the volume's file") });
    expect(methods()).toEqual([]);
  });
});

test.each([
  ['single-node-writer', ['ro'], ['noatime', 'key=sesame']],
  ['single-node-reader-only', ['ro'], undefined],
  ['single-node-writer', ['nodev'], undefined],
])('a %s volume with the flags %j is staged with %j', async (mode, MountFlags, stagingFlags) => {
  const reply = await place('a', 'n1', mode, { ReadOnly: mode.endsWith('only'), MountOptions: { MountFlags } });
  const { grant } = reply as Extract<typeof reply, { status: 'granted' }>;
  expect([grant.capability.mountFlags, grant.stagingFlags]).toEqual([
    ['noatime', 'key=sesame', ...MountFlags],
    stagingFlags,
  ]);
});
