import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { JOB_WIRE } from '@steppe/domain';
import { noMetrics } from '@steppe/runtime';
import { EngineStateStore, JOB_VERSIONS, MemoryEngine, saveState, type Table } from '@steppe/state';
import { protectedSigningKeys, SIGNING_KEYS, UPLOADS, VARIABLES } from '@steppe/state/internal';
import { RecordingLogger, SimClock } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { hash } from 'node:crypto';
import { PassThrough, Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { sealItems } from '../variables/items-cipher.js';
import { verifySnapshot, type VerifiedSnapshot } from './verify-snapshot.js';

const SECRET = new Secret('the state secret');
const digestOf = (digit: string): string => `sha256:${digit.repeat(64)}`;
// The large rows spread the snapshot over several batches.
const state = new EngineStateStore(
  { tables: [UPLOADS, VARIABLES, JOB_VERSIONS, protectedSigningKeys(SECRET)] },
  { engine: new MemoryEngine(), clock: new SimClock(), logger: new RecordingLogger(), metrics: noMetrics },
);

beforeAll(async () => {
  await state.start();
  await state.transact((tx) => {
    const privateKey = new Secret('private');
    tx.put(SIGNING_KEYS, {
      id: 'key',
      state: 'active',
      algorithm: 'RS256',
      publicKey: {},
      privateKey,
      createTimeMs: 0,
      retiredAtMs: 0,
    });
    const items = sealItems(tx.get(SIGNING_KEYS, 'key')!, { password: 'sesame' });
    const row = { ...items, namespace: 'default', valueIndex: 0, createTimeMs: 0, modifyTimeMs: 0, delayedUntilMs: 0 };
    tx.put(VARIABLES, { ...row, path: 'sound' });
    tx.put(VARIABLES, { ...row, path: 'corrupt', sealed: row.sealed.slice(4) });
    const Meta = { note: 'x'.repeat(300_000) };
    for (const digit of ['1', '2', '3']) {
      tx.put(UPLOADS, { namespace: 'default', digest: digestOf(digit), size: 1, leaseEndMs: 0, unusedSinceMs: 0 });
      const Artifacts = digit === '2' ? [] : [{ GetterSource: `upload::${digestOf(digit)}/code` }];
      const TaskGroups = [{ Name: 'group', Tasks: [{ Name: 'task', Artifacts }] }];
      tx.put(JOB_VERSIONS, JOB_WIRE.decode({ ID: digit, Namespace: 'default', Meta, TaskGroups }, 'Job'));
    }
  });
});
afterAll(() => state.stop());

async function save(): Promise<Buffer> {
  const stream = new PassThrough();
  const [snapshot] = await Promise.all([buffer(stream), saveState(state, stream)]);
  return snapshot;
}

async function verify(secret: Secret | undefined): Promise<VerifiedSnapshot> {
  const snapshot = await save();
  return verifySnapshot(() => Readable.from(snapshot), secret);
}

test('decrypts each variable, and names those that are corrupt', async () => {
  expect(await verify(SECRET)).toMatchObject({ counts: { variables: 2 }, unreadableVariables: ['default/corrupt'] });
});

test('reads a snapshot with sound variables only once', async () => {
  const corrupt = state.snapshot().get(VARIABLES, 'default/corrupt')!;
  await state.transact((tx) => tx.delete(VARIABLES, 'default/corrupt'));
  const snapshot = await save();
  await state.transact((tx) => tx.put(VARIABLES, corrupt));
  const open = jest.fn(() => Readable.from(snapshot));
  await verifySnapshot(open, SECRET);
  expect(open).toHaveBeenCalledTimes(1);
});

test('decrypts variables that precede their root key, as in snapshots of earlier releases', async () => {
  const stored = [VARIABLES, JOB_VERSIONS, protectedSigningKeys(SECRET)].map((table: Table) => ({
    name: table.name,
    rows: state
      .snapshot()
      .rows(table)
      .map((row) => [table.key(row), 1, 1, table.codec.encode(row)]),
  }));
  const tables = stored.map(({ name, rows }) => ({ name, index: 1, rows: rows.length }));
  const records = stored.flatMap(({ rows }, table) => rows.map((row) => [table, ...row]));
  const lines = [{ format: 'steppe-snapshot', version: 1, index: 1, tables }, ...records];
  const text = lines.map((line) => `${JSON.stringify(line)}\n`).join('');
  const file = Buffer.from(`${text}{"sha256":"${hash('sha256', text)}"}\n`);
  expect((await verifySnapshot(() => Readable.from(file), SECRET)).unreadableVariables).toEqual(['default/corrupt']);
});

test('lists the uploads that job versions in other batches name', async () => {
  expect((await verify(SECRET)).uploads.map(({ digest }) => digest)).toEqual([digestOf('1'), digestOf('3')]);
});

test('refuses a wrong or missing state secret', async () => {
  await expect(verify(new Secret('another'))).rejects.toThrow('a different secret');
  await expect(verify(undefined)).rejects.toThrow('its private key is encrypted');
});
