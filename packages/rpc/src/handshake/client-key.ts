import { Secret } from '@steppe/values';
import { LRUCache } from '@steppe/values/internal';
import { createPrivateKey, createPublicKey, hkdfSync, sign, verify, type KeyObject } from 'node:crypto';
import { MAX_KEYS } from './challenge.js';

/** Distinguishes a client key from a cluster key, which is plain base64. */
const PREFIX = 'steppe-client-1.';
const PART_BYTES = 32;
/** Everything before the seed in the PKCS #8 form of an Ed25519 key. */
const PKCS8_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex');
const SIGNED_PREFIX = Buffer.from('steppe-rpc listener 1');

/** The two halves of a client key. Both are derived one-way from a cluster key. */
export interface ClientKey {
  /** Shared by clients and servers; proves that a dialler is a client. */
  readonly secret: Secret;
  /** Verifies the signatures of servers. Clients cannot sign, so they cannot impersonate servers to each other. */
  readonly serverPublicKey: KeyObject;
}

/**
 * Derives the key for client agents from a cluster key. It authenticates its holder as a client and nothing else, and
 * does not reveal the cluster key.
 * @param clusterKey - in base64
 */
export function deriveClientKey(clusterKey: Secret): Secret {
  const { x = '' } = createPublicKey(signingKey(clusterKey)).export({ format: 'jwk' });
  const bytes = Buffer.concat([derive(clusterKey, 'client secret'), Buffer.from(x, 'base64url')]);
  return new Secret(PREFIX + bytes.toString('base64url'));
}

/** @throws an `Error` if the key is not a result of {@link deriveClientKey} */
export function parseClientKey(key: Secret): ClientKey {
  const text = key.reveal();
  const bytes = Buffer.from(text.slice(PREFIX.length), 'base64url');
  if (!text.startsWith(PREFIX) || bytes.length !== 2 * PART_BYTES) throw new Error('the client key is malformed');
  const x = bytes.toString('base64url', PART_BYTES);
  return {
    secret: new Secret(bytes.toString('base64', 0, PART_BYTES)),
    serverPublicKey: createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x }, format: 'jwk' }),
  };
}

/** The {@link ClientKey.secret} of the clients that belong to a cluster key. */
export const clientSecretOf = (clusterKey: Secret): Secret =>
  new Secret(derive(clusterKey, 'client secret').toString('base64'));

/** Proves to the holder of a client key that the listener has the cluster key. */
export const signAsServer = (clusterKey: Secret, transcript: Buffer): Buffer =>
  sign(null, Buffer.concat([SIGNED_PREFIX, transcript]), signingKey(clusterKey));

export const isSignedByServer = ({ serverPublicKey }: ClientKey, transcript: Buffer, signature: Buffer): boolean =>
  verify(null, Buffer.concat([SIGNED_PREFIX, transcript]), serverPublicKey, signature);

/** Importing a key takes longer than the rest of a handshake. */
const signingKeys = new LRUCache<string, KeyObject>({ max: MAX_KEYS });

function signingKey(clusterKey: Secret): KeyObject {
  const known = signingKeys.get(clusterKey.reveal());
  if (known !== undefined) return known;
  const key = Buffer.concat([PKCS8_PREFIX, derive(clusterKey, 'server signature')]);
  const imported = createPrivateKey({ key, format: 'der', type: 'pkcs8' });
  signingKeys.set(clusterKey.reveal(), imported);
  return imported;
}

const derive = (clusterKey: Secret, purpose: string): Buffer =>
  Buffer.from(
    hkdfSync('sha256', Buffer.from(clusterKey.reveal(), 'base64'), '', `steppe-rpc ${purpose} 1`, PART_BYTES),
  );
