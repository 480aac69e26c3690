import type { VariableItems } from '@steppe/domain/internal';
import type { SigningKey, StateReader } from '@steppe/state';
import { SIGNING_KEYS, type VariableRow } from '@steppe/state/internal';
import type { Secret } from '@steppe/values';
import { createCipheriv, createDecipheriv, hkdfSync, randomBytes } from 'node:crypto';
import { regionError } from '../errors.js';

const CIPHER = 'aes-256-gcm';
const KEY_BYTES = 32;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

type SealedItems = Pick<VariableRow, 'path' | 'keyId' | 'sealed'>;

/** Derived keys are cached, because the keys of a row never change. */
const derived = new WeakMap<Secret, Buffer>();

/** The root key also signs tokens, so a separate encryption key is derived from it. */
function deriveEncryptionKey({ privateKey }: SigningKey): Buffer {
  const known =
    derived.get(privateKey) ?? Buffer.from(hkdfSync('sha256', privateKey.reveal(), '', 'steppe variables', KEY_BYTES));
  derived.set(privateKey, known);
  return known;
}

/** Encrypts the items of a variable with a root key. */
export function sealItems(key: SigningKey, items: VariableItems): Pick<VariableRow, 'keyId' | 'sealed'> {
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv(CIPHER, deriveEncryptionKey(key), nonce).setAAD(Buffer.from(key.id));
  const encrypted = [cipher.update(JSON.stringify(items)), cipher.final()];
  return { keyId: key.id, sealed: Buffer.concat([nonce, ...encrypted, cipher.getAuthTag()]).toString('base64') };
}

/** Decrypts the items of a variable. @throws VARIABLE_UNREADABLE */
export const openItems = (reader: StateReader, row: SealedItems): VariableItems =>
  openItemsWith(reader.get(SIGNING_KEYS, row.keyId), row);

/** Decrypts the items of a variable with the root key that it names. @throws VARIABLE_UNREADABLE */
export function openItemsWith(key: SigningKey | undefined, { path, keyId, sealed }: SealedItems): VariableItems {
  if (sealed === '') throw regionError('VARIABLE_UNREADABLE', path, 'its stored row cannot be read');
  if (key === undefined) throw regionError('VARIABLE_UNREADABLE', path, `its root key ${keyId} is missing`);
  const bytes = Buffer.from(sealed, 'base64');
  const end = bytes.length - TAG_BYTES;
  try {
    const decipher = createDecipheriv(CIPHER, deriveEncryptionKey(key), bytes.subarray(0, NONCE_BYTES))
      .setAAD(Buffer.from(keyId))
      .setAuthTag(bytes.subarray(end));
    const text = Buffer.concat([decipher.update(bytes.subarray(NONCE_BYTES, end)), decipher.final()]);
    return JSON.parse(text.toString()) as VariableItems;
  } catch {
    // The cause would add nothing: the authentication tag does not match.
    throw regionError('VARIABLE_UNREADABLE', path, 'its content is corrupt');
  }
}
