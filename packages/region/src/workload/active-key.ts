import type { SigningKey, StateReader, StateStore } from '@steppe/state';
import { SIGNING_KEYS } from '@steppe/state/internal';
import { regionError } from '../errors.js';

/** How long a write waits for the first root key of a new region, milliseconds. */
const KEY_TIMEOUT_MS = 10_000;

/** The root key that currently signs tokens and encrypts variables. */
export function activeKey(reader: StateReader): SigningKey | undefined {
  const [key] = reader.find(SIGNING_KEYS, 'state', 'active');
  return key;
}

/** @throws SIGNING_KEY_MISSING */
export function requireKey(reader: StateReader): SigningKey {
  const key = activeKey(reader);
  if (key === undefined) throw regionError('SIGNING_KEY_MISSING');
  return key;
}

/** The leader of a new region creates its first key right after it was elected. */
export async function waitForFirstKey(state: StateStore): Promise<void> {
  const snapshot = state.snapshot();
  if (activeKey(snapshot) !== undefined) return;
  const index = snapshot.tableIndex(SIGNING_KEYS);
  await state.waitBeyond({ table: SIGNING_KEYS }, index, { timeoutMs: KEY_TIMEOUT_MS });
}
