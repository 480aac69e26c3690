import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { noMetrics } from '@steppe/runtime';
import { EngineStateStore, MemoryEngine, saveState } from '@steppe/state';
import { protectedSigningKeys, SIGNING_KEYS, VARIABLES } from '@steppe/state/internal';
import { RecordingLogger, SimClock } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { PassThrough } from 'node:stream';
import { sealItems } from '../variables/items-cipher.js';
import { verifySnapshot, type VerifiedSnapshot } from './verify-snapshot.js';

const SECRET = new Secret('the state secret');
const state = new EngineStateStore(
  { tables: [protectedSigningKeys(SECRET), VARIABLES] },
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
  });
});
afterAll(() => state.stop());

async function verify(secret: Secret | undefined): Promise<VerifiedSnapshot> {
  const stream = new PassThrough();
  const [verified] = await Promise.all([verifySnapshot(stream, secret), saveState(state, stream)]);
  return verified;
}

test('decrypts each variable, and names those that are corrupt', async () => {
  expect(await verify(SECRET)).toMatchObject({ counts: { variables: 2 }, unreadableVariables: ['default/corrupt'] });
});

test('refuses a wrong or missing state secret', async () => {
  await expect(verify(new Secret('another'))).rejects.toThrow('a different secret');
  await expect(verify(undefined)).rejects.toThrow('its private key is encrypted');
});
