import type { Secret } from '@steppe/values';
import { createHash, createHmac, hkdfSync, timingSafeEqual } from 'node:crypto';

/** Length of a nonce, a derived key and a proof. */
export const NONCE_BYTES = 32;
/**
 * Maximum number of keys that one side proves or tries. A keyring has one or two, and more while a rotation is stuck.
 */
export const MAX_KEYS = 16;

type Side = 'dialler' | 'listener';

/**
 * The data that both proofs of a handshake cover: the exact bytes of both hellos, including nonces, roles, regions, ids
 * and direction. It differs in every handshake, which prevents replay attacks.
 */
export function transcriptOf(dialler: Buffer, listener: Buffer): Buffer {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(dialler.length);
  return createHash('sha256').update('steppe-rpc hello 1').update(length).update(dialler).update(listener).digest();
}

/** Proves that one side has a key. The proof includes the side, which prevents reflection attacks. */
export function prove(key: Secret, side: Side, transcript: Buffer): Buffer {
  // The gossip key encrypts packets, so the proof uses a derived key.
  const derived = hkdfSync('sha256', Buffer.from(key.reveal(), 'base64'), '', 'steppe-rpc challenge 1', NONCE_BYTES);
  return createHmac('sha256', Buffer.from(derived)).update(side).update(transcript).digest();
}

/** Returns the local key that created one of the proofs. Compares all pairs in constant time. */
export function provenKey(
  keys: readonly Secret[],
  side: Side,
  transcript: Buffer,
  proofs: readonly Buffer[],
): Secret | undefined {
  let proven: Secret | undefined;
  for (const key of keys.slice(0, MAX_KEYS)) {
    const expected = prove(key, side, transcript);
    const matches = proofs.filter((proof) => proof.length === expected.length && timingSafeEqual(proof, expected));
    if (matches.length > 0) proven ??= key;
  }
  return proven;
}
