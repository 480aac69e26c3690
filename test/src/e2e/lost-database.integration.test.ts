import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { eventually, writeFiles } from '@steppe/testing';
import { existsSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { finished } from '../kit/programs.js';

const cluster = new Cluster({ hasAcl: true });
const server = cluster.addServer({ name: 'solo', server: 'bootstrap_expect = 1' });
const record = join(server.dataDir, 'acl-bootstrapped');
const file = join(server.dataDir, 'server/state/state.mdb');
const untilRecorded = () => eventually(() => expect(existsSync(record)).toBe(true));

beforeAll(async () => {
  await cluster.start();
  await untilRecorded();
  await server.stop();
});
afterAll(() => cluster.stop());

test('a server refuses an empty database, and names it and the newest snapshot', async () => {
  writeFiles(join(server.dataDir, 'server/backups'), { '2030.snap': '', '2031.snap': '', '2032.snap.unfinished': '' });
  truncateSync(file);
  const { code, text } = await finished(server.spawn());
  expect(code).toBe(1);
  expect(text).toContain(`${file} is empty`);
  expect(text).toContain(`snapshot restore ${server.dataDir}/server/backups/2031.snap`);
});

test('a missing database is refused without the record, which earlier releases have not written', async () => {
  for (const path of [file, record]) rmSync(path);
  expect((await finished(server.spawn())).text).toContain(`${file} is missing`);
  writeFileSync(record, '');
});

test('a server of a bootstrapped region refuses to start without its directory', async () => {
  rmSync(join(server.dataDir, 'server'), { recursive: true });
  const { code, text } = await finished(server.spawn());
  expect(code).toBe(1);
  expect(text).toContain(`${file} is missing`);
  expect(text).toContain(`${record} away`);
});

test('a state that has lost its bootstrap stays closed until the record is deleted', async () => {
  rmSync(record);
  await server.start();
  writeFileSync(record, '');
  await expect(server.put('/v1/acl/bootstrap')).rejects.toThrow('ACL bootstrap is closed');
  rmSync(record);
  expect(await server.put('/v1/acl/bootstrap')).toMatchObject({ Type: 'management' });
  await untilRecorded();
});
