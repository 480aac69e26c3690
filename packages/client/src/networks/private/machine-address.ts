import { BlockList, isIPv4, isIPv6, SocketAddress } from 'node:net';

/** Unspecified, loopback, link-local, multicast and reserved addresses, from which no other machine connects. */
const NO_MACHINE = { ipv4: new BlockList(), ipv6: new BlockList() };
for (const range of ['0.0.0.0/8', '127.0.0.0/8', '169.254.0.0/16', '224.0.0.0/3', '::/8', 'fe80::/10', 'ff00::/8']) {
  const [network = '', length] = range.split('/');
  const family = isIPv4(network) ? 'ipv4' : 'ipv6';
  NO_MACHINE[family].addSubnet(network, Number(length), family);
}

/**
 * Returns the canonical form of an address that a machine can have, and `undefined` for any other text. The result has
 * only digits, dots and colons, so it is safe in a script even if the text is untrusted.
 */
export function machineAddress(text: string): string | undefined {
  const plain = text.replace(/^::ffff:(?=\d+\.)/i, '');
  if (isIPv4(plain)) return NO_MACHINE.ipv4.check(plain) ? undefined : plain;
  if (!isIPv6(plain) || plain.includes('%') || NO_MACHINE.ipv6.check(plain, 'ipv6')) return undefined;
  return new SocketAddress({ address: plain, family: 'ipv6' }).address;
}
