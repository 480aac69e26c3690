import type { Secret } from '@steppe/values';
import { createHash, createHmac, timingSafeEqual } from 'node:crypto';
import { quote, Refusal } from './refusal.js';

/** Provides the keys with which a listener verifies nodes. */
export interface NodeKeys {
  /**
   * Returns the {@link nodeKeyOf} digest of a node's secret, or `undefined` if the node is not registered. May wait for
   * a pending registration, but not as long as the handshake timeout.
   * @param signal - aborts when the node has disconnected
   */
  keyOf(nodeId: string, signal: AbortSignal): Promise<string | undefined>;
}

/**
 * The digest of a node's secret that a server stores: SHA-256 in hexadecimal. It is sufficient to impersonate the node.
 */
export const nodeKeyOf = (secret: Secret): string => createHash('sha256').update(secret.reveal()).digest('hex');

/**
 * Proves knowledge of a node's key. The proof is only valid for one handshake, because the transcript contains nonces
 * of both sides.
 */
export function proveNode(key: string, transcript: Buffer): Buffer {
  return createHmac('sha256', Buffer.from(key, 'hex')).update('steppe-rpc node 1').update(transcript).digest();
}

/** Credentials that a peer sent to identify itself as a node. */
interface NodeClaim {
  readonly nodeId: string;
  readonly proof: Buffer;
  readonly transcript: Buffer;
}

/** Verifies the node id of a peer. @throws Refusal `node` */
export async function checkNode(
  nodeKeys: NodeKeys | undefined,
  { nodeId, proof, transcript }: NodeClaim,
  signal: AbortSignal,
): Promise<void> {
  const key = await nodeKeys?.keyOf(nodeId, signal);
  if (key === undefined) throw new Refusal('node', `node ${quote(nodeId)} is not registered`);
  const expected = proveNode(key, transcript);
  if (proof.length !== expected.length || !timingSafeEqual(proof, expected)) {
    throw new Refusal('node', `it does not prove that it is node ${quote(nodeId)}`);
  }
}
