import type { Secret } from '@steppe/values';
import { createCipheriv, createDecipheriv, createHmac, hkdfSync } from 'node:crypto';
import { RowAccessError } from '../table/stored-change.js';
import type { Table } from '../table/table.js';
import { ENCRYPTED, SIGNING_KEYS, signingKeyCodec, type KeyProtection, type SigningKey } from './signing-keys.js';

const CIPHER = 'aes-256-gcm';
const KEY_BYTES = 32;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

/**
 * {@link SIGNING_KEYS} with private keys that are encrypted at rest, so that neither the data files nor snapshots
 * expose them. Also reads unencrypted keys.
 * @param secret - the same on all servers of the region
 */
export const protectedSigningKeys = (secret: Secret): Table<SigningKey> => ({
  ...SIGNING_KEYS,
  codec: signingKeyCodec(deriveProtection(secret)),
});

function deriveProtection(secret: Secret): KeyProtection {
  const derived = Buffer.from(hkdfSync('sha256', secret.reveal(), '', 'steppe root keys', 2 * KEY_BYTES));
  const [key, nonceKey] = [derived.subarray(0, KEY_BYTES), derived.subarray(KEY_BYTES)];
  return {
    seal: (privateKey, id) => {
      // The nonce is deterministic because a row must encode to the same string every time. Different keys have
      // different nonces.
      const hash = createHmac('sha256', nonceKey).update(`${id}\0${privateKey}`).digest();
      const nonce = hash.subarray(0, NONCE_BYTES);
      const cipher = createCipheriv(CIPHER, key, nonce).setAAD(Buffer.from(id));
      const sealed = Buffer.concat([nonce, cipher.update(privateKey), cipher.final(), cipher.getAuthTag()]);
      return `${ENCRYPTED}${sealed.toString('base64')}`;
    },
    open: (stored, id) => {
      if (!stored.startsWith(ENCRYPTED)) return stored;
      const sealed = Buffer.from(stored.slice(ENCRYPTED.length), 'base64');
      const end = sealed.length - TAG_BYTES;
      const decipher = createDecipheriv(CIPHER, key, sealed.subarray(0, NONCE_BYTES))
        .setAAD(Buffer.from(id))
        .setAuthTag(sealed.subarray(end));
      try {
        return Buffer.concat([decipher.update(sealed.subarray(NONCE_BYTES, end)), decipher.final()]).toString();
      } catch (error) {
        throw new RowAccessError(
          'its private key is encrypted with a different secret from the one in server.state.secret_file',
          {
            cause: error,
          },
        );
      }
    },
  };
}
