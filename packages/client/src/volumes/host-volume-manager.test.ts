import { beforeEach, expect, test } from '@jest/globals';
import type { StoredVolume } from '@steppe/domain';
import { DYNAMIC_VOLUME_WIRE } from '@steppe/domain/internal';
import { createTempDirectory, eventually, RecordingLogger, SimClock } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ServerCaller } from '../servers/server-caller.js';
import { ServerList } from '../servers/server-list.js';
import { FixedRandom } from '../testing/fixed-random.js';
import { MkdirPlugin } from './mkdir-plugin.js';
import { VolumeHolds } from './transfer/volume-holds.js';
import { HostVolumeManager } from './host-volume-manager.js';

let directory = '';
beforeEach(() => void (directory = createTempDirectory()));

const volume = (id: string): StoredVolume => ({
  ...DYNAMIC_VOLUME_WIRE.empty,
  id,
  name: id,
  pluginId: 'mkdir',
  hostPath: join(directory, id),
  step: 'keep',
  problem: '',
});

/** A node that has stored some volumes, and whose servers list others. */
async function create(stored: readonly unknown[], volumes: readonly StoredVolume[]) {
  const deps = { clock: new SimClock(), random: new FixedRandom(0), logger: new RecordingLogger() };
  const servers = new ServerList(deps);
  servers.replace(['10.0.0.1:4647']);
  const file = join(directory, 'volumes.json');
  writeFileSync(file, JSON.stringify(stored));
  const waitsMs: (number | undefined)[] = [];
  const manager = new HostVolumeManager({
    ...deps,
    identity: { id: 'node', secret: new Secret('secret') },
    link: {
      volumes: async (_server, _identity, { maxWaitMs }) => (waitsMs.push(maxWaitMs), { index: 1, volumes }),
      updateVolumes: async () => undefined,
    },
    caller: new ServerCaller({ holdTimeoutMs: 1 }, { ...deps, servers }),
    holds: new VolumeHolds({ ...deps, onChange: () => undefined }),
    plugins: [new MkdirPlugin(directory)],
    file,
  });
  await manager.restore();
  return { manager, clock: deps.clock, waitsMs, log: () => JSON.stringify(deps.logger.lines) };
}

test('after a restore, keeps the data of a volume that the servers lack', async () => {
  for (const name of ['new', 'deleted']) mkdirSync(join(directory, name));
  const { manager, log } = await create([volume('new')], [volume('deleted')]);
  const end = new AbortController();
  const running = manager.run(() => undefined, end);
  await eventually(() => expect(Object.keys(manager.volumes)).toEqual(['deleted']));
  end.abort();
  await running;
  expect(existsSync(join(directory, 'new'))).toBe(true);
  expect(log()).toMatch(/its data is kept.*"new"/);
});

test('offers the other volumes if one record is unreadable, and keeps a copy of the file', async () => {
  mkdirSync(join(directory, 'good'));
  const { manager, log } = await create([{ id: 7 }, volume('good')], []);
  expect([Object.keys(manager.volumes), readdirSync(join(directory, 'unreadable')).length]).toEqual([['good'], 1]);
  expect(log()).toContain('failed to read volume records');
});

test('soon tries a volume again that it could not offer, although the servers report no change', async () => {
  writeFileSync(join(directory, 'late'), 'a file in place of the directory');
  const { manager, clock, waitsMs } = await create([], [volume('late')]);
  const end = new AbortController();
  const running = manager.run(() => undefined, end);
  const until = (check: () => void) => eventually(() => clock.advance(100).then(check));
  await until(() => expect(waitsMs.slice(0, 2)).toEqual([300_000, 15_000]));
  rmSync(join(directory, 'late'));
  mkdirSync(join(directory, 'late'));
  await until(() => expect([Object.keys(manager.volumes), waitsMs.at(-1)]).toEqual([['late'], 300_000]));
  end.abort();
  await running;
});

test('reports a missing directory instead of creating it, until it is back', async () => {
  const all = [volume('made'), { ...volume('registered'), pluginId: '' }];
  const { manager, clock } = await create(all, all);
  expect([manager.volumes, manager.missing, readdirSync(directory)]).toEqual([
    {},
    ['made', 'registered'],
    ['volumes.json'],
  ]);
  const end = new AbortController();
  const running = manager.run(() => undefined, end);
  mkdirSync(join(directory, 'made'));
  await eventually(() => clock.advance(100).then(() => expect(Object.keys(manager.volumes)).toEqual(['made'])));
  end.abort();
  await running;
  expect(manager.missing).toEqual(['registered']);
});

test('creates a new volume, but an update does not replace a missing directory', async () => {
  const all = [
    { ...volume('updated'), step: 'create' },
    { ...volume('new'), step: 'create', hostPath: '' },
  ] as const;
  const { manager } = await create([], all);
  const end = new AbortController();
  await manager.run(() => end.abort(), end);
  expect(readdirSync(directory)).toEqual(['new', 'volumes.json']);
});

test('finds a volume that has moved with the directory of all volumes', async () => {
  mkdirSync(join(directory, 'moved'));
  const { manager } = await create([{ ...volume('moved'), hostPath: join(directory, 'old', 'moved') }], []);
  expect(manager.volumes).toMatchObject({ moved: { path: join(directory, 'moved') } });
});
