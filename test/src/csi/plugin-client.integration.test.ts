import { afterEach, describe, expect, test } from '@jest/globals';
import { callController, METHODS, PluginClient, type ControllerMethod } from '@steppe/csi/internal';
import { CSI_CALL_TIMEOUT_MS, type CsiRequests } from '@steppe/domain/csi/internal';
import { createTempDirectory, eventually, SimClock, skipUnless } from '@steppe/testing';
import { once } from 'node:events';
import { mkdirSync, renameSync, symlinkSync } from 'node:fs';
import type { Http2Server } from 'node:http2';
import { join } from 'node:path';
import { createGrpcServer } from './plugin/grpc-server.js';
import { Plugin } from './plugin/plugin.js';
import { Storage } from './plugin/storage.js';

const capability = {
  accessMode: 'single-node-writer',
  attachmentMode: 'file-system',
  fsType: 'ext4',
  mountFlags: ['user=ann,pass=hunter2'],
};
const secrets = { key: 'open sesame' };
const CREATION = {
  name: 'a',
  capacityMin: 0,
  capacityMax: 0,
  capabilities: [capability],
  parameters: {},
  secrets,
  snapshotId: '',
  cloneId: '',
  requiredTopologies: [],
  preferredTopologies: [],
};
const servers: Http2Server[] = [];

/** Hangs if the client leaves a connection open. */
const closeServers = () => Promise.all(servers.splice(0).map((server) => once(server.close(), 'close')));
afterEach(closeServers);

/** @param reply - replaces all replies of the test plugin */
async function start(reply?: Buffer) {
  const storage = new Storage(createTempDirectory());
  const socket = join(storage.directory, 'csi.sock');
  const listen = async (): Promise<void> => {
    const server = createGrpcServer(
      reply === undefined ? new Plugin(storage, { zone: 'a', maxVolumes: 7 }).respond : () => reply,
    );
    servers.push(server);
    await once(server.listen(socket), 'listening');
  };
  await listen();
  const clock = new SimClock();
  const client = new PluginClient(socket, clock);
  const call = <M extends ControllerMethod>(method: M, request: CsiRequests[M], signal?: AbortSignal) =>
    callController<M>(client, { pluginId: 'dir', method, request }, signal);
  return { storage, socket, listen, clock, client, call };
}

describe('the client of CSI plugins', () => {
  test('describes a plugin', async () => {
    const { client } = await start();
    expect(await client.describe()).toEqual({
      provider: 'directories.steppe.test',
      providerVersion: '1.0.0',
      requiresController: true,
      requiresTopologies: true,
    });
    expect(await client.nodeInfo()).toEqual({ externalNodeId: 'node', maxVolumes: 7, topology: { zone: 'a' } });
    expect(await client.nodeCapabilities()).toEqual(['STAGE_UNSTAGE_VOLUME', 'EXPAND_VOLUME']);
    expect(await client.controllerCapabilities()).toContain('PUBLISH_UNPUBLISH_VOLUME');
  });

  test('makes every call of a controller', async () => {
    const { client, call, storage } = await start();
    const { externalNodeId } = await client.nodeInfo();
    const volume = { externalId: 'vol-a', externalNodeId, secrets, capability, context: {}, parameters: {} };
    const page = { maxEntries: 1, startingToken: '', secrets };
    const results = [
      await call('CreateVolume', CREATION),
      await call('ValidateVolumeCapabilities', { ...volume, capabilities: [capability] }),
      await call('ControllerPublishVolume', { ...volume, readOnly: false }),
      await call('ControllerExpandVolume', { ...volume, capacityMin: 2 ** 50, capacityMax: 0 }),
      await call('CreateSnapshot', { ...volume, name: 's' }),
      await call('CreateVolume', { ...CREATION, name: 'b', snapshotId: 'snap-s', requiredTopologies: [{ zone: 'b' }] }),
      await call('ListVolumes', page),
      await call('ListSnapshots', page),
      await call('DeleteSnapshot', { snapshotId: 'snap-s', secrets }),
      await call('DeleteVolume', volume),
      await call('ControllerUnpublishVolume', volume),
      await call('DeleteVolume', volume),
    ];
    expect(results).toMatchObject([
      { reply: { externalId: 'vol-a', context: { share: 'vol-a' } } },
      { reply: { isConfirmed: true } },
      { reply: { publishContext: { attachment: 'vol-a@node' } } },
      { reply: { capacity: 2 ** 50, isNodeExpansionRequired: true } },
      { reply: { id: 'snap-s', externalSourceVolumeId: 'vol-a', isReady: true } },
      { reply: { snapshotId: 'snap-s', cloneId: '', topologies: [{ zone: 'b' }] } },
      { reply: { volumes: [{ externalNodeIds: ['node'] }], nextToken: '1' } },
      { reply: { snapshots: [{ sizeBytes: 2 ** 50 }], nextToken: '' } },
      { reply: {} },
      { failure: { code: 'FAILED_PRECONDITION', message: 'vol-a is in use' } },
      { reply: {} },
      { reply: {} },
    ]);
    const { fsType, mountFlags } = capability;
    expect(storage.calls()[1]?.request).toEqual({
      name: 'a',
      secrets,
      parameters: {},
      capabilities: [{ mount: { fsType, mountFlags }, accessMode: { value: 1 } }],
    });
  });

  test('redacts secrets and mount flags', async () => {
    const { call, storage } = await start();
    storage.faults.set('CreateVolume', { code: 'INTERNAL', message: '-o pass=hunter2,rw:\n"open sesame" or hunter2' });
    expect(await call('CreateVolume', CREATION)).toEqual({
      failure: { code: 'INTERNAL', message: '-o [redacted],rw: "[redacted]" or [redacted]' },
    });
  });

  test('ends a call at its deadline, or with its signal', async () => {
    const { call, storage, clock } = await start();
    storage.faults.set('CreateVolume', { hold: 'before' });
    const controller = new AbortController();
    const [late, aborted] = [call('CreateVolume', CREATION), call('CreateVolume', CREATION, controller.signal)];
    await eventually(() => expect(storage.calls()).toHaveLength(2));
    controller.abort(new Error('stopping'));
    await expect(aborted).rejects.toThrow('stopping');
    await clock.advance(CSI_CALL_TIMEOUT_MS);
    expect(await late).toEqual({
      failure: { code: 'DEADLINE_EXCEEDED', message: 'the plugin did not respond within 120s' },
    });
    storage.faults.delete('CreateVolume');
    await eventually(() => expect(storage.calls()).toHaveLength(4));
  });

  test('reaches a plugin that has restarted', async () => {
    const { client, listen } = await start();
    expect(await client.probe()).toBe(true);
    await closeServers();
    await expect(client.probe()).rejects.toThrow(
      'Probe: UNAVAILABLE: the plugin is not listening on csi.sock (ENOENT)',
    );
    await listen();
    expect(await client.probe()).toBe(true);
  });

  skipUnless(
    test,
    process.platform === 'linux',
    'not run on Linux',
  )('reaches a socket with a long path, but not through a link', async () => {
    const { client, socket, storage, clock } = await start();
    const deep = join(storage.directory, 'd'.repeat(200));
    mkdirSync(deep);
    renameSync(socket, join(deep, 'csi.sock'));
    symlinkSync(join(deep, 'csi.sock'), socket);
    expect(await new PluginClient(join(deep, 'csi.sock'), clock).probe()).toBe(true);
    await expect(client.probe()).rejects.toThrow('not a socket');
  });

  test('reads an empty `ready` as not ready, and 2^63 - 1 volumes as no limit', async () => {
    expect(await (await start(Buffer.from('0a00', 'hex'))).client.probe()).toBe(false);
    expect(await (await start(Buffer.from('0a016e10ffffffffffffffff7f', 'hex'))).client.nodeInfo()).toMatchObject({
      maxVolumes: 0,
    });
  });

  test.each([
    ['it has no node ID', Buffer.alloc(0)],
    ['truncated field', Buffer.from('0a05', 'hex')],
    ['externalNodeId: Invalid length', METHODS.NodeGetInfo.reply.encode({ externalNodeId: 'n'.repeat(2_000) })],
    ['more than 4194304', Buffer.alloc(5_000_000)],
  ])('refuses a reply: %s', async (problem, reply) => {
    await expect((await start(reply)).client.nodeInfo()).rejects.toThrow(problem);
  });
});
