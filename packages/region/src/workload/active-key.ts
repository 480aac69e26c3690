import type { SigningKey, StateReader } from '@steppe/state';
import { SIGNING_KEYS } from '@steppe/state';
import { regionError } from '../errors.js';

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
