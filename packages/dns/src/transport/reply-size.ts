import { isPrivateAddress } from '@steppe/values/internal';
import type { Client } from './listener.js';
import { SAFE_UDP_BYTES } from './messages.js';

const PLAIN_UDP_BYTES = 512;
/** The most that HAProxy's manual recommends for UDP. */
const PRIVATE_UDP_BYTES = 8_192;
/** The largest datagram. Over TCP, it leaves a forwarder room for its OPT record. */
const MAX_BYTES = 65_507;

/**
 * The size of the largest reply to a client. The source of a datagram can be forged, so the further a reply can travel,
 * the less it may amplify the query.
 * @param udpBytes - what the client has announced with EDNS
 */
export function maxReplyBytes({ address, protocol }: Client, udpBytes: number | undefined, isLocal: boolean): number {
  if (protocol === 'tcp') return MAX_BYTES;
  const accepted = Math.max(udpBytes ?? 0, PLAIN_UDP_BYTES);
  if (isLocal || accepted <= SAFE_UDP_BYTES) return Math.min(accepted, MAX_BYTES);
  return Math.min(accepted, isPrivateAddress(address) ? PRIVATE_UDP_BYTES : SAFE_UDP_BYTES);
}
