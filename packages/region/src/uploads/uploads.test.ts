import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { canonicalJob, JOB_WIRE } from '@steppe/domain';
import { imageOf, imagePieces, NAMESPACES, UPLOADS } from '@steppe/state/internal';
import { createTempDirectory, eventually } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { hash } from 'node:crypto';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { Namespaces } from '../jobs/namespaces.js';
import { putJob } from '../jobs/put-job.js';
import { SERVER_AUTHOR } from '../jobs/store-job.js';
import { deleteJob } from '../scheduling/job-rows.js';
import { RegionFixture } from '../testing/region-fixture.js';
import { authorizeUploadRead } from './authorize-node.js';
import { UploadCollector } from './upload-collector.js';
import { UploadFiles } from './upload-files.js';
import type { UploadPeers } from './upload-peers.js';
import { UploadRegistry } from './upload-registry.js';
import { UploadReplica } from './upload-replica.js';

const HOUR = 3_600_000;

interface Server {
  name: string;
  address: string;
  isDown: boolean;
  files: UploadFiles;
  replica: UploadReplica;
}

let region: RegionFixture;
let servers: Server[];
let leader: Server;
let registry: UploadRegistry;
let collector: UploadCollector;

function reach(name: string) {
  const server = servers.find((each) => each.name === name)!;
  if (server.isDown) throw new Error('it is down');
  return server.replica;
}

const peersOf = (name: string): UploadPeers => ({
  listVoters: async () => servers.filter((each) => each.name !== name),
  alive: () => (servers[Number(name)]!.isDown ? [] : servers.filter((each) => each.name !== name)),
  read: (peer, content) => reach(peer.name).readOwn(content),
  replicate: async (peer, content) => reach(peer.name).replicate(content),
});

async function addServer(address = createTempDirectory()) {
  const { state, clock, logger } = region;
  const [name, files] = [`${servers.length}`, new UploadFiles(address)];
  const replica = new UploadReplica({ state, clock, logger, files, peers: peersOf(name) });
  const server = { name, address, isDown: false, files, replica };
  servers.push(server);
  await replica.start();
  return server;
}

const uploadOf = (content: string) => ({
  namespace: 'default',
  digest: `sha256:${hash('sha256', content)}`,
  size: content.length,
});
const fileOf = (content: string) => `sha256-${hash('sha256', content)}`;
const store = (content: string, sent = content) =>
  registry.store(uploadOf(content), Readable.from([Buffer.from(sent)]));
const tasksWith = (content: string) => [
  { Name: 't', Driver: 'raw_exec', Artifacts: [{ GetterSource: `upload::${uploadOf(content).digest}/f` }] },
];
const rowCount = () => region.state.snapshot().count(UPLOADS);
const waitForFiles = (...contents: string[]) =>
  eventually(() => {
    for (const { address } of servers) expect(readdirSync(address)).toEqual(contents.map(fileOf).toSorted());
  });

function register(content: string) {
  const wire = { ID: 'web', TaskGroups: [{ Name: 'g', Tasks: tasksWith(content) }] };
  const job = canonicalJob(JOB_WIRE.decode(wire, 'Job'), { priority: 50, region: 'global' });
  const options = { author: SERVER_AUTHOR, nowMs: 1, trackedVersions: 2, source: undefined };
  return region.state.transact((tx) => putJob(tx, job, region.job(), options));
}

async function release(...contents: string[]) {
  for (const content of contents) {
    await store(content);
    await register(content);
  }
}

beforeEach(async () => {
  region = new RegionFixture();
  const { state, clock, logger, leadership } = region;
  await state.start();
  servers = [];
  leader = await addServer();
  collector = new UploadCollector({ intervalMs: HOUR, thresholdMs: 4 * HOUR }, { state, clock, logger, leadership });
  await collector.start();
  const deps = { ...leader, state, clock, collector, peers: peersOf('0') };
  registry = new UploadRegistry({ maxSizeBytes: 10, maxTotalSizeBytes: 15 }, deps);
});

afterEach(() => Promise.all([collector.stop(), ...servers.map(({ replica }) => replica.stop())]));

test.each([
  [2, 1, false],
  [3, 1, true],
  [3, 2, false],
  [4, 2, false],
  [5, 2, true],
  [5, 3, false],
])('with %i servers of which %i are down, an upload is accepted: %s', async (count, down, isAccepted) => {
  while (servers.length < count) await addServer();
  for (const server of servers.slice(-down)) server.isDown = true;
  if (isAccepted) {
    await store('one');
    expect(servers.filter(({ files }) => files.has(uploadOf('one').digest))).toHaveLength(count - down);
  } else await expect(store('one')).rejects.toMatchObject({ code: 'UPLOAD_NO_QUORUM' });
  expect(rowCount()).toBe(Number(isAccepted));
  if (isAccepted) await register('one');
  for (const server of servers) server.isDown = false;
  await eventually(async () => {
    await region.settle(HOUR / 2);
    for (const { address } of servers) expect(readdirSync(address)).toHaveLength(Number(isAccepted));
  });
});

test.each([
  ['two', 'its digest is sha256:3fc4'],
  ['on', 'it has 2 bytes instead of 3'],
  ['one!', 'it has more than 3 bytes'],
])('the content %j for another digest is refused, and replaces nothing', async (sent, reason) => {
  await store('one');
  await expect(store('one', sent)).rejects.toThrow(reason);
  await waitForFiles('one');
  expect(await text(leader.replica.readOwn(uploadOf('one')))).toBe('one');
});

test('uploads in progress count towards the total until they fail', async () => {
  const body = new PassThrough().on('error', () => undefined);
  const first = registry.store(uploadOf('0123456789'), body);
  await expect(store('abcdef')).rejects.toThrow('10 of the 15');
  body.destroy(new Error('interrupted'));
  await expect(first).rejects.toThrow('interrupted');
  await store('abcdef');
  await waitForFiles('abcdef');
});

test('an upload lives while a version names it, and for the threshold after that', async () => {
  await addServer();
  await release('a', 'b');
  await region.settle(24 * HOUR);
  await expect(registry.delete(uploadOf('a'))).rejects.toThrow('version 0 of job "web"');
  await release('c');
  await region.settle(4 * HOUR);
  expect(rowCount()).toBe(3);
  await region.settle(2 * HOUR);
  await waitForFiles('b', 'c');
  await expect(register('a')).rejects.toThrow('has no upload');
});

test('a forced collection spares an upload whose job has yet to come', async () => {
  await release('a', 'b', 'c');
  await registry.renew(uploadOf('a'));
  await store('d');
  await collector.collectNow();
  expect(rowCount()).toBe(4);
  await region.settle(HOUR);
  await collector.collectNow();
  await waitForFiles('b', 'c');
});

test('unused uploads make room for new ones', async () => {
  await release('11111', '22222', '33333', '44444');
  await waitForFiles('22222', '33333', '44444');
});

test('a corrupt copy is replaced, and lost content is asked for again', async () => {
  const other = await addServer();
  await release('one');
  writeFileSync(join(leader.address, fileOf('one')), 'eno');
  await expect(text(leader.replica.readOwn(uploadOf('one')))).rejects.toMatchObject({ code: 'UPLOAD_CORRUPT' });
  await waitForFiles('one');
  await other.replica.stop();
  other.isDown = true;
  await leader.files.remove(uploadOf('one').digest);
  await expect(registry.renew(uploadOf('one'))).rejects.toMatchObject({ code: 'UPLOAD_NOT_FOUND' });
  expect(await leader.replica.listMissing()).toEqual([uploadOf('one').digest]);
});

test('after a restore, an upload counts as lost only if it does not arrive', async () => {
  await release('one');
  await leader.files.remove(uploadOf('one').digest);
  await region.state.replace(imageOf(region.state.index, imagePieces(region.state.snapshot())));
  const startMs = region.clock.now();
  await eventually(async () => {
    await region.settle(5_000);
    expect(region.logger.messages('warn')).toContain('failed to copy an upload');
  });
  expect(region.clock.now() - startMs).toBeGreaterThanOrEqual(60_000);
});

test('a start removes unfinished files, and keeps those of an unknown state for a day', async () => {
  const directory = createTempDirectory();
  for (const name of [fileOf('old'), `${fileOf('new')}.1.unfinished`]) writeFileSync(join(directory, name), 'old');
  await addServer(directory);
  expect(readdirSync(directory)).toEqual([fileOf('old')]);
  const startMs = region.clock.now();
  await eventually(async () => {
    await region.settle(6 * HOUR);
    expect(readdirSync(directory)).toEqual([]);
  });
  expect(region.clock.now() - startMs).toBeGreaterThanOrEqual(24 * HOUR);
});

test('a node may read only the uploads of the groups that it runs', async () => {
  const own = new RegionFixture();
  await own.start();
  await own.addNode('a');
  await own.state.transact((tx) => {
    for (const content of ['mine', 'other', 'last'])
      tx.put(UPLOADS, { ...uploadOf(content), leaseEndMs: 0, unusedSinceMs: 0 });
  });
  const TaskGroups = [
    {
      Name: 'g',
      Tasks: [...tasksWith('mine'), { ...tasksWith('last')[0], Name: 'last', Lifecycle: { Hook: 'poststop' } }],
    },
    { Name: 'h', Tasks: tasksWith('other') },
  ];
  await own.run({ TaskGroups });
  await own.settle();
  await own.addNode('b');
  const allocId = own.allocations().find(({ taskGroup }) => taskGroup === 'g')!.id;
  const read = (id: string, content: string, secret = 'node-secret') =>
    authorizeUploadRead(own.state.snapshot(), { id, secret: new Secret(secret) }, { allocId, ...uploadOf(content) });
  expect(read('a', 'mine')).toMatchObject(uploadOf('mine'));
  expect(() => read('a', 'other')).toThrow('upload not found');
  expect(() => read('b', 'mine')).toThrow('upload not found');
  expect(() => read('a', 'mine', 'guess')).toThrow(/secret/i);
  await own.state.transact((tx) => deleteJob(tx, { namespace: 'default', id: 'web' }));
  expect(read('a', 'last')).toMatchObject(uploadOf('last'));
  expect(() => read('a', 'mine')).toThrow('upload not found');
  expect(() => read('b', 'last')).toThrow('upload not found');
  await own.stop();
});

test('an unchanged file is read once for all renewals, and not for a caller who has left', async () => {
  await store('one');
  const { digest } = uploadOf('one');
  await eventually(() => expect(leader.files.readStamp(digest)).toBeDefined());
  const reads = jest.spyOn(leader.files, 'read');
  await expect(registry.renew(uploadOf('one'), AbortSignal.abort(new Error('gone')))).rejects.toThrow('gone');
  expect(reads).toHaveBeenCalledTimes(0);
  await Promise.all(Array.from({ length: 20 }, () => registry.renew(uploadOf('one'))));
  expect(reads).toHaveBeenCalledTimes(1);
  writeFileSync(join(leader.address, fileOf('one')), 'eno');
  await expect(registry.renew(uploadOf('one'))).rejects.toMatchObject({ code: 'UPLOAD_NOT_FOUND' });
});

test('repeating an upload writes no second copy, except one to replace a lost file', async () => {
  await store('one');
  const writes = jest.spyOn(leader.files, 'write');
  await Promise.all([store('one'), store('one')]);
  expect(writes).toHaveBeenCalledTimes(0);
  await leader.replica.stop();
  await leader.files.remove(uploadOf('one').digest);
  await Promise.all([store('one'), store('one'), store('one')]);
  expect(writes).toHaveBeenCalledTimes(1);
});

test('the deletion of a namespace is not overtaken by a later write', async () => {
  const namespaces = new Namespaces({ region: 'global' }, region.state);
  const create = (description: string) => namespaces.upsert({ name: 'team', description } as never);
  await create('old');
  await Promise.all([namespaces.delete('team'), create('new')]);
  expect(region.state.snapshot().get(NAMESPACES, 'team')?.description).toBe('new');
});

test('uploads end with their namespace, also one that is still arriving', async () => {
  const namespaces = new Namespaces({ region: 'global' }, region.state);
  await namespaces.upsert({ name: 'team', description: '' } as never);
  await registry.store({ ...uploadOf('one'), namespace: 'team' }, Readable.from([Buffer.from('one')]));
  const arriving = new PassThrough();
  const stored = registry.store({ ...uploadOf('two'), namespace: 'team' }, arriving);
  await namespaces.delete('team');
  arriving.end('two');
  await expect(stored).rejects.toThrow('nonexistent namespace');
  expect(rowCount()).toBe(0);
});

test('no server lists its files for an upload that it has received', async () => {
  await addServer();
  const lists = servers.map(({ files }) => jest.spyOn(files, 'listDigests'));
  await release('a');
  // The first upload starts the periodic rounds.
  for (let seen = -1; seen < countLists(); await region.settle()) {
    seen = countLists();
    await Promise.all(lists.flatMap(({ mock }) => mock.results.map(({ value }) => value)));
  }
  const before = countLists();
  await release('b', 'c', 'd');
  expect(countLists() - before).toBe(0);

  function countLists(): number {
    return lists.reduce((sum, { mock }) => sum + mock.calls.length, 0);
  }
});
