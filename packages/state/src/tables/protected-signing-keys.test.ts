import { expect, test } from '@jest/globals';
import { noMetrics, silentLogger } from '@steppe/runtime';
import { SimClock } from '@steppe/runtime/simulation';
import { Secret } from '@steppe/values';
import { PassThrough, Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import { MemoryEngine } from '../engine/memory/memory-engine.js';
import { restoreState, saveState } from '../snapshot/state-snapshots.js';
import { EngineStateStore } from '../store/state-store.js';
import type { Table } from '../table/table.js';
import { protectedSigningKeys } from './protected-signing-keys.js';
import { SIGNING_KEYS } from './signing-keys.js';

const PRIVATE_KEY = '-----BEGIN PRIVATE KEY-----\nx';
const SECRET = new Secret('the secret of the region’s servers');

async function storeWith(table: Table): Promise<EngineStateStore> {
  const deps = { engine: new MemoryEngine(), clock: new SimClock(), logger: silentLogger, metrics: noMetrics };
  const store = new EngineStateStore({ tables: [table] }, deps);
  await store.start();
  return store;
}

async function withKey(table: Table): Promise<EngineStateStore> {
  const store = await storeWith(table);
  await store.transact((tx) =>
    tx.put(SIGNING_KEYS, {
      id: 'k1',
      state: 'active',
      algorithm: 'RS256',
      publicKey: {},
      privateKey: new Secret(PRIVATE_KEY),
      createTimeMs: 1,
      retiredAtMs: 0,
    }),
  );
  return store;
}

async function takeSnapshot(store: EngineStateStore): Promise<Buffer> {
  const out = new PassThrough();
  const [snapshot] = await Promise.all([buffer(out), saveState(store, out)]);
  return snapshot;
}

const keyIn = (store: EngineStateStore) => store.snapshot().get(SIGNING_KEYS, 'k1')?.privateKey.reveal();

test('private keys are stored encrypted, and only readable with the same secret', async () => {
  const store = await withKey(protectedSigningKeys(SECRET));
  expect(keyIn(store)).toBe(PRIVATE_KEY);
  expect(JSON.stringify(store.commitsAfter(1))).toMatch(/k1.*encrypted:/);
  const snapshot = await takeSnapshot(store);
  expect(gunzipSync(snapshot).toString('latin1')).not.toContain('PRIVATE KEY');
  const restored = await storeWith(protectedSigningKeys(new Secret(SECRET.reveal())));
  await restoreState(restored, Readable.from([snapshot]));
  expect(keyIn(restored)).toBe(PRIVATE_KEY);
  for (const [table, problem] of [
    [SIGNING_KEYS, 'its private key is encrypted, and server.state.secret_file is not set'],
    [protectedSigningKeys(new Secret('other')), 'its private key is encrypted with a different secret'],
  ] as const) {
    const other = await storeWith(table);
    await expect(restoreState(other, Readable.from([snapshot]))).rejects.toThrow(problem);
  }
});

test('keys from before the secret was set stay readable', async () => {
  const snapshot = await takeSnapshot(await withKey(SIGNING_KEYS));
  const store = await storeWith(protectedSigningKeys(SECRET));
  await restoreState(store, Readable.from([snapshot]));
  expect(keyIn(store)).toBe(PRIVATE_KEY);
});
