import { BlockList, isIP } from 'node:net';

const familyOf = (address: string): 'ipv4' | 'ipv6' => (isIP(address) === 4 ? 'ipv4' : 'ipv6');

/** Whether a list has an IP address, in any spelling. Items that are not addresses are ignored. */
export function includesAddress(list: readonly string[], address: string): boolean {
  const known = new BlockList();
  for (const each of list) if (isIP(each) !== 0) known.addAddress(each, familyOf(each));
  return known.check(address, familyOf(address));
}

/**
 * The addresses for a client's certificate. What a client claims proves nothing, so it gets only the address that it
 * has connected from, and not if callers of the API may expect a server there.
 */
export function clientAddresses(remoteAddress: string, ofServers: readonly string[]): readonly string[] {
  const address = remoteAddress.replace(/^::ffff:(?=\d+\.)/i, '');
  return isIP(address) === 0 || includesAddress(ofServers, address) ? [] : [address];
}
