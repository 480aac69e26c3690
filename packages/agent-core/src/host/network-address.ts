import type { IPv4, IPv6 } from 'ipaddr.js';
import loadIpaddr from './load-ipaddr.cjs';

/**
 * Describes an interface address as the string map that the API returns.
 * @param address - may have an IPv6 zone, which is dropped
 * @param maskBits - the prefix length
 */
export function describeAddress(address: string, family: 4 | 6, maskBits: number): Readonly<Record<string, string>> {
  const width = family === 4 ? 32 : 128;
  const bytes = parseAddress(address).toByteArray();
  const hex = Buffer.from(bytes).toString('hex');
  const host = BigInt(`0x${hex}`);
  const hostBits = BigInt(width - maskBits);
  const mask = ((1n << BigInt(width)) - 1n) ^ ((1n << hostBits) - 1n);
  const network = host & mask;
  const last = network | ((1n << hostBits) - 1n);
  const size = 1n << hostBits;
  const format = (value: bigint): string => formatAddress(value, width);
  // A point-to-point or single-host network has no reserved first and last address; IPv6 reserves none at all.
  const reserved = family === 4 && hostBits >= 2n ? 1n : 0n;
  const common = {
    type: family === 4 ? 'IPv4' : 'IPv6',
    string: maskBits === width ? format(host) : `${format(host)}/${maskBits}`,
    host: format(host),
    address: format(host),
    port: '0',
    netmask: format(mask),
    network: maskBits === width ? format(network) : `${format(network)}/${maskBits}`,
    mask_bits: `${maskBits}`,
    binary: host.toString(2).padStart(width, '0'),
    hex,
    first_usable: format(network + reserved),
    last_usable: format(last - reserved),
    octets: bytes.join(' '),
    size: `${size}`,
    DialPacket: `"udp${family}" ""`,
    DialStream: `"tcp${family}" ""`,
    ListenPacket: listenArguments('udp', family, format(host), maskBits === width),
    ListenStream: listenArguments('tcp', family, format(host), maskBits === width),
  };
  return family === 4 ? { ...common, broadcast: format(last), uint32: `${host}` } : { ...common, uint128: `${host}` };
}

/** The arguments of Go's `net.Listen`. The address is empty unless the network is a single host. */
const listenArguments = (protocol: 'udp' | 'tcp', family: 4 | 6, host: string, single: boolean): string =>
  `"${protocol}${family}" "${single ? (family === 4 ? `${host}:0` : `[${host}]:0`) : ''}"`;

function parseAddress(address: string): IPv4 | IPv6 {
  // ipaddr.js rejects zones that are valid interface names, such as `br-lan` and `eth0.10`.
  const [withoutZone = ''] = address.split('%');
  // It would also read `::1.2.3.4` as `::ffff:1.2.3.4`.
  return loadIpaddr().parse(withoutZone.replace(/^::(?=\d+\.)/, '0::'));
}

/** Formats IPv6 addresses as in RFC 5952. */
function formatAddress(value: bigint, width: number): string {
  const bytes = Buffer.from(value.toString(16).padStart(width / 4, '0'), 'hex');
  return loadIpaddr()
    .fromByteArray([...bytes])
    .toString();
}
