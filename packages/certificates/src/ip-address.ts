import ipaddr from 'ipaddr.js';
import { isIP } from 'node:net';

/** An IP address without `::` or an embedded IPv4 part. @throws an `Error` for anything else than an address without a zone */
export function normalizeIp(address: string): string {
  // ipaddr.js alone would also accept `1` and `0x7f.1`.
  if (isIP(address) === 0 || address.includes('%')) throw new Error(`not an IP address: ${JSON.stringify(address)}`);
  return ipaddr.parse(address).toNormalizedString();
}
