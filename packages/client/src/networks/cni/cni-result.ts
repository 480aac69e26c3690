import { decodeValue, lenient } from '@steppe/domain/decoding/internal';
import { isIP } from 'node:net';
import * as v from 'valibot';
import { GROUP_INTERFACE } from '../../interpolation/port-variables.js';
import type { CniAddresses } from './cni-port.js';

const MAX_DNS_ENTRIES = 64;

const { list, object, optional, text } = lenient;
/** They become words of `resolv.conf`. */
const words = v.pipe(
  list(v.pipe(v.string(), v.regex(/^[!-~]{1,255}$/))),
  v.transform((all) => all.slice(0, MAX_DNS_ENTRIES)),
);

const RESULT = object({
  interfaces: list(object({ name: v.fallback(v.pipe(v.string(), v.regex(/^[!-~]{1,15}$/)), ''), sandbox: text })),
  ips: list(object({ address: text, interface: optional(v.number()) })),
  // Before version 0.3.0 of the specification.
  ip4: object({ ip: text }),
  ip6: object({ ip: text }),
  dns: object({ nameservers: words, search: words, options: words }),
});

/** The group's interface in the result of an `ADD`: `eth0` if it has an address, or else the first one that has. */
export function addressesOf(result: unknown): CniAddresses {
  const { interfaces, ips, ip4, ip6, dns } = decodeValue(RESULT, result);
  const legacy = [ip4, ip6].map(({ ip }) => ({ address: ip, interface: undefined }));
  const assigned = [...ips, ...legacy].flatMap(({ address, interface: index = -1 }) => {
    const [ip = ''] = address.split(/[/%]/, 1);
    const link = interfaces[index];
    const isOfGroup = link?.sandbox !== '' && isIP(ip) !== 0 && !ip.startsWith('127.') && ip !== '::1';
    return isOfGroup ? [{ ip, name: link?.name || GROUP_INTERFACE }] : [];
  });
  const interfaceName = (assigned.find(({ name }) => name === GROUP_INTERFACE) ?? assigned[0])?.name ?? '';
  const first = (family: number): string =>
    assigned.find(({ ip, name }) => name === interfaceName && isIP(ip) === family)?.ip ?? '';
  const settings = { servers: dns.nameservers, searches: dns.search, options: dns.options };
  return {
    interfaceName,
    address: first(4) || first(6),
    addressIpv6: first(6),
    ...(Object.values(settings).some(({ length }) => length > 0) && { dns: settings }),
  };
}
