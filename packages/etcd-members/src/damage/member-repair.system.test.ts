// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { HAS_ETCD } from '@steppe/state/testing';
import { eventually, killProcessesIn, skipUnless } from '@steppe/testing';
import { existsSync, readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Region, type Server } from '../testing/member-region.js';

const suite = skipUnless(describe, HAS_ETCD, 'etcd is not installed');
const LOG = 'member/wal/0000000000000000-0000000000000000.wal';
const region = new Region();
const fileOf = (id: string, ...path: readonly string[]): string => join(region.directory, id, 'etcd', ...path);

async function powerOff(id: string): Promise<void> {
  await region.servers.get(id)?.stop();
  region.servers.delete(id);
  killProcessesIn(join(region.directory, id));
}

async function expectRepaired(server: Server): Promise<void> {
  await eventually(() => expect(server.state.engine.trouble?.code).toBe('ETCD_DATA_REPLACED'));
  await region.waitForVoters('a', 'b', 'c');
  await eventually(() => expect(server.notes).toEqual(['kept']));
}

afterAll(() => region.remove());

suite('a damaged member', () => {
  beforeAll(async () => {
    await Promise.all(['a', 'b', 'c'].map((id) => region.start(id)));
    for (let count = 0; count < 50; count += 1) await eventually(async () => (await region.led()).write('kept'));
    await region.waitForVoters('a', 'b', 'c');
  });

  test('keeps a corrupt database until the others have a quorum, and then copies theirs', async () => {
    await powerOff('b');
    await powerOff('c');
    writeFileSync(fileOf('c', 'data/member/snap/db'), 'x'.repeat(50_000));
    const server = await region.start('c');
    await eventually(() => expect(server.state.engine.trouble?.message).toMatch(/database is corrupt; it is left/));
    expect(existsSync(fileOf('c', 'data.damaged'))).toBe(false);
    await region.start('b');
    await expectRepaired(server);
    expect(readFileSync(fileOf('c', 'data.damaged/member/snap/db'), 'utf8')).toHaveLength(50_000);
  });

  test('does not start etcd on a log that is cut short', async () => {
    await powerOff('a');
    truncateSync(fileOf('a', 'data', LOG), 1_000);
    await expectRepaired(await region.start('a'));
    expect(statSync(fileOf('a', 'data.damaged', LOG)).size).toBe(1_000);
  });

  test('replaces a corrupt member.json, and keeps only the last copy', async () => {
    await powerOff('c');
    writeFileSync(fileOf('c', 'member.json'), '{"vers');
    await expectRepaired(await region.start('c', { expectServers: 1, staysInEtcd: true }));
    expect(statSync(fileOf('c', 'data.damaged/member/snap/db')).size).not.toBe(50_000);
  });

  test('is replaced while its own server leads the region', async () => {
    const { signal } = new AbortController();
    for (const id of ['a', 'c']) await region.servers.get(id)?.state.leadership.stop({ signal });
    await powerOff('b');
    writeFileSync(fileOf('b', 'data/member/snap/db'), 'x'.repeat(50_000));
    const server = await region.start('b');
    await expectRepaired(server);
    expect(await region.led()).toBe(server);
  });
});
