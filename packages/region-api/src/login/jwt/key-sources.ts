import { decodeValue } from '@steppe/domain/decoding/internal';
import { createPublicKey, type JsonWebKey, type KeyObject } from 'node:crypto';
import * as v from 'valibot';
import { fetchDocument, type ProviderLink } from '../provider/provider-request.js';

export interface PublicKey {
  readonly key: KeyObject;
  /** Both are absent for keys that do not restrict the tokens that they verify. */
  readonly id?: unknown;
  readonly algorithm?: unknown;
}

export interface KeySource {
  read(): Promise<readonly PublicKey[]>;
  /** Looks for new keys. Returns the same list if it did not. */
  refresh(): Promise<readonly PublicKey[]>;
}

/** A token without a key ID is tried with each. */
const MAX_KEYS = 100;
const KEY_SET = v.message(v.object({ keys: v.array(v.unknown()) }), 'the response is not a key set');

/** The keys of `JWTValidationPubKeys`, which may also be certificates. */
export function configuredKeys(pems: readonly string[]): KeySource {
  const keys = pems.map((pem, at) => {
    try {
      return { key: createPublicKey(pem) };
    } catch {
      throw new Error(
        `unable to parse public key for JWT auth: JWTValidationPubKeys[${at}] is no public key or certificate in PEM format`,
      );
    }
  });
  const read = (): Promise<readonly PublicKey[]> => Promise.resolve(keys);
  return { read, refresh: read };
}

/** Fetches a JSON Web Key Set. Keys for encryption, and those of unknown types, are skipped. */
export function fetchKeys(url: URL, link: ProviderLink): Promise<readonly PublicKey[]> {
  return fetchDocument(url, link, (document) => {
    const listed = decodeValue(KEY_SET, document).keys;
    if (listed.length > MAX_KEYS) throw new Error(`the key set has more than ${MAX_KEYS} keys`);
    return listed.flatMap(decodeKey);
  });
}

function decodeKey(value: unknown): readonly PublicKey[] {
  if (typeof value !== 'object' || value === null) return [];
  const jwk: JsonWebKey = { ...value };
  // Some providers send empty fields instead of omitting them.
  if ((jwk['use'] || 'sig') !== 'sig') return [];
  try {
    // Refuses symmetric keys, which would be public here.
    return [
      {
        key: createPublicKey({ key: jwk, format: 'jwk' }),
        id: jwk['kid'] || undefined,
        algorithm: jwk['alg'] || undefined,
      },
    ];
  } catch {
    return [];
  }
}
