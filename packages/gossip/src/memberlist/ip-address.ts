import ipaddr from 'ipaddr.js';
import { isIP } from 'node:net';

/** Decoded addresses are shared and never change, so each is formatted only once. */
const hosts = new WeakMap<Uint8Array, string>();

/**
 * Formats an address for dialling: IPv6 in its short form, and an IPv4-mapped IPv6 address as plain IPv4.
 * @returns `undefined` unless the address has 4 or 16 bytes
 */
export function hostOf(address: Uint8Array): string | undefined {
  const known = hosts.get(address);
  if (known !== undefined) return known;
  const host = format(address);
  if (host !== undefined) hosts.set(address, host);
  return host;
}

function format(address: Uint8Array): string | undefined {
  if (address.length === 4) return address.join('.');
  if (address.length !== 16) return undefined;
  const ip = new ipaddr.IPv6([...address]);
  return ip.isIPv4MappedAddress() ? ip.toIPv4Address().toString() : ip.toRFC5952String();
}

/** Parses an IP address into 4 bytes (IPv4) or 16 bytes (IPv6), without its zone; `undefined` if it is invalid. */
export function addressOf(host: string): Uint8Array | undefined {
  // Stricter than ipaddr.js, which also accepts octal and hexadecimal octets.
  const family = isIP(host);
  if (family === 0) return undefined;
  if (family === 4) return Uint8Array.from(host.split('.'), Number);
  // ipaddr.js rejects zones with punctuation, and reads `::1.2.3.4` as `::ffff:1.2.3.4`.
  const normalized = host.replace(/%.*/s, '').replace(/^::(?=\d+\.)/, '0::');
  return Uint8Array.from(ipaddr.IPv6.parse(normalized).toByteArray());
}
