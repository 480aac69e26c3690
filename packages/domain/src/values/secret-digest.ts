import type { Secret } from '@steppe/values';
import { hash, timingSafeEqual } from 'node:crypto';

/**
 * Digest by which a secret is looked up: SHA-256, hexadecimal. The timing of a search among digests reveals nothing
 * about the secret. UUIDs are case-insensitive.
 */
export function secretDigest(secret: Secret): string {
  return hash('sha256', secret.reveal().toLowerCase(), 'hex');
}

/** Compares two digests in constant time. */
export function isSameDigest(a: string, b: string): boolean {
  const [left, right] = [Buffer.from(a), Buffer.from(b)];
  return left.length === right.length && timingSafeEqual(left, right);
}
