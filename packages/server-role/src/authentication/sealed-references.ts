import { permissionDenied, TokenReference } from '@steppe/acl/internal';
import type { SigningKey, StateReader } from '@steppe/state';
import { SIGNING_KEYS } from '@steppe/state/internal';
import type { Secret } from '@steppe/values';
import { createCipheriv, createDecipheriv, createHmac, hkdfSync } from 'node:crypto';

const PREFIX = 'steppe-token-reference-sealed:';
const CIPHER = 'aes-256-gcm';
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

export const isSealed = (secret: Secret): boolean =>
  secret instanceof TokenReference && secret.reveal().startsWith(PREFIX);

/**
 * A reference to a token that is not in the state. The node may look it up on any server, so it contains the token,
 * encrypted with a key that all servers have.
 * @throws ACL_PERMISSION_DENIED if the region has no key yet
 */
export function seal(token: string, state: StateReader): TokenReference {
  const [key] = state.find(SIGNING_KEYS, 'state', 'active');
  if (key === undefined) throw permissionDenied();
  // The same token gets the same reference, by which the node caches its rights.
  const nonce = createHmac('sha256', derive(key, 'nonce')).update(token).digest().subarray(0, NONCE_BYTES);
  const cipher = createCipheriv(CIPHER, derive(key, 'cipher'), nonce);
  const sealed = Buffer.concat([nonce, cipher.update(token), cipher.final(), cipher.getAuthTag()]);
  return new TokenReference(`${PREFIX}${key.id}:${sealed.toString('base64url')}`);
}

/** @throws ACL_PERMISSION_DENIED if no server of the region has sealed it */
export function unseal(reference: Secret, state: StateReader): string {
  const [keyId = '', text = ''] = reference.reveal().slice(PREFIX.length).split(':');
  const key = state.get(SIGNING_KEYS, keyId);
  if (key === undefined) throw permissionDenied();
  const sealed = Buffer.from(text, 'base64url');
  try {
    const nonce = sealed.subarray(0, NONCE_BYTES);
    const decipher = createDecipheriv(CIPHER, derive(key, 'cipher'), nonce, { authTagLength: TAG_BYTES });
    decipher.setAuthTag(sealed.subarray(-TAG_BYTES));
    return Buffer.concat([decipher.update(sealed.subarray(NONCE_BYTES, -TAG_BYTES)), decipher.final()]).toString();
  } catch {
    throw permissionDenied();
  }
}

const derive = ({ id, privateKey }: SigningKey, purpose: string): Buffer =>
  Buffer.from(hkdfSync('sha256', privateKey.reveal(), id, `steppe token reference ${purpose}`, 32));
