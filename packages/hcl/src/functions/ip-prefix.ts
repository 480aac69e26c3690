import type { IPv4, IPv6 } from 'ipaddr.js';
import { isIPv4, isIPv6 } from 'node:net';
import { loadIpaddr } from './libraries.cjs';

/** A CIDR block such as `10.0.0.0/24`. */
export interface IpPrefix {
  /** Length of an address in bits: 32 or 128. */
  readonly size: number;
  /** The prefix length in bits. */
  readonly length: number;
  /** The first address. */
  readonly first: bigint;
}

/** Parses a CIDR block and clears its host bits; `undefined` if it is invalid. */
export function parsePrefix(source: string): IpPrefix | undefined {
  const [, address = '', digits = ''] = /^([^/%]+)\/(\d{1,3})$/.exec(source) ?? [];
  // Unlike ipaddr.js, Node and Go reject octal, hexadecimal and short forms of IPv4 addresses.
  const size = isIPv4(address) ? 32 : isIPv6(address) ? 128 : 0;
  const length = Number(digits);
  if (size === 0 || length > size) return undefined;
  const hostBits = BigInt(size - length);
  return { size, length, first: (addressBits(address) >> hostBits) << hostBits };
}

export const formatPrefix = ({ first, length, size }: IpPrefix): string => `${formatAddress(first, size)}/${length}`;

export function formatAddress(bits: bigint, size: number): string {
  const bytes = Buffer.from(bits.toString(16).padStart(size / 4, '0'), 'hex');
  return loadIpaddr()
    .fromByteArray([...bytes])
    .toString();
}

function addressBits(address: string): bigint {
  // ipaddr.js would read `::1.2.3.4` as `::ffff:1.2.3.4`.
  const parsed: IPv4 | IPv6 = loadIpaddr().parse(address.replace(/^::(?=\d+\.)/, '0::'));
  return BigInt(`0x${Buffer.from(parsed.toByteArray()).toString('hex')}`);
}
