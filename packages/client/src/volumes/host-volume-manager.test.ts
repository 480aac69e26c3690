import { beforeEach, expect, test } from '@jest/globals';
import { DYNAMIC_VOLUME_WIRE, type StoredVolume } from '@steppe/domain';
import { createTempDirectory, eventually, RecordingLogger, SimClock } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ServerCaller } from '../servers/server-caller.js';
import { ServerList } from '../servers/server-list.js';
import { FixedRandom } from '../testing/fixed-random.js';
import { MkdirPlugin } from './mkdir-plugin.js';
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
  const manager = new HostVolumeManager({
    ...deps,
    identity: { id: 'node', secret: new Secret('secret') },
    link: { volumes: async () => ({ index: 1, volumes }), updateVolumes: async () => undefined },
    caller: new ServerCaller({ holdTimeoutMs: 1 }, { ...deps, servers }),
    plugins: [new MkdirPlugin(directory)],
    file,
  });
  await manager.restore();
  return { manager, log: () => JSON.stringify(deps.logger.lines) };
}

test('after a restore, keeps the data of a volume that the servers lack, and warns about one whose data is gone', async () => {
  mkdirSync(join(directory, 'new'));
  const { manager, log } = await create([volume('new')], [volume('deleted')]);
  const end = new AbortController();
  const running = manager.run(() => undefined, end);
  await eventually(() => expect(Object.keys(manager.volumes)).toEqual(['deleted']));
  end.abort();
  await running;
  expect(existsSync(join(directory, 'new'))).toBe(true);
  expect(log()).toMatch(/recreating the volume empty.*"deleted".*its data is kept.*"new"/);
});

test('offers the other volumes if one record is unreadable, and keeps a copy of the file', async () => {
  const { manager, log } = await create([{ id: 7 }, volume('good')], []);
  expect([Object.keys(manager.volumes), readdirSync(join(directory, 'unreadable')).length]).toEqual([['good'], 1]);
  expect(log()).toContain('failed to read volume records');
});
