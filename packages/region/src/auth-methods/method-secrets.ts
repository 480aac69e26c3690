import {
  secretsOf,
  withoutSecrets,
  withSecrets,
  type AuthMethod,
  type AuthMethodSecrets,
} from '@steppe/domain/internal';
import type { StateReader, StateStore } from '@steppe/state';
import { AUTH_METHODS, type AuthMethodRow } from '@steppe/state/internal';
import { regionError } from '../errors.js';
import { unreadableIn } from '../unreadable/unreadable-rows.js';
import { openItems, sealItems } from '../variables/items-cipher.js';
import { requireKey } from '../workload/active-key.js';

/** Encrypts the secrets of a method with the active root key. @throws SIGNING_KEY_MISSING */
export function sealMethod(reader: StateReader, method: AuthMethod): AuthMethodRow {
  const secrets = secretsOf(method.config);
  const hasSecrets = Object.values(secrets).some((secret) => secret !== '');
  const seal = hasSecrets ? sealItems(requireKey(reader), secrets) : { keyId: '', sealed: '' };
  return { ...method, config: withoutSecrets(method.config), ...seal };
}

/** A stored method with its secrets. @throws ACL_AUTH_METHOD_UNREADABLE */
export function openMethod(reader: StateReader, row: AuthMethodRow): AuthMethod {
  const { keyId: _keyId, sealed: _sealed, ...method } = row;
  const secrets = openSecrets(reader, row);
  if (secrets === undefined) throw regionError('ACL_AUTH_METHOD_UNREADABLE', row.name);
  return { ...method, config: withSecrets(method.config, secrets) };
}

/** `undefined` if the root key is missing or the row is corrupt. */
export function openSecrets(
  reader: StateReader,
  { name, keyId, sealed }: AuthMethodRow,
): AuthMethodSecrets | undefined {
  try {
    const { clientSecret = '', pemKey = '' } = keyId === '' ? {} : openItems(reader, { path: name, keyId, sealed });
    return { clientSecret, pemKey };
  } catch {
    return undefined;
  }
}

/** Whether the secrets of a method need a root key. An unreadable row may still be repaired. */
export const encryptsMethods = (reader: StateReader, keyId: string): boolean =>
  reader.rows(AUTH_METHODS).some((row) => row.keyId === keyId) ||
  unreadableIn(reader, AUTH_METHODS).some(({ value }) => value.includes(keyId));

/** Re-encrypts the secrets of an old root key with the active one. @throws ACL_AUTH_METHOD_UNREADABLE */
export async function rekeyMethods(keyId: string, state: StateStore): Promise<void> {
  const rows = state.snapshot().rows(AUTH_METHODS);
  for (const { name } of rows.filter((row) => row.keyId === keyId)) {
    await state.transact((tx) => {
      const current = tx.get(AUTH_METHODS, name);
      if (current?.keyId === keyId) tx.put(AUTH_METHODS, sealMethod(tx, openMethod(tx, current)));
    });
  }
}
