import { isIP } from 'node:net';

export interface ServiceName {
  readonly kind: 'service';
  readonly service: string;
  readonly tag?: string | undefined;
  readonly datacenter?: string | undefined;
  readonly namespace?: string | undefined;
}

/** What a name in one of the agent's domains stands for. `branch`: it has no records, but names below it do. */
export type ZoneName =
  | ServiceName
  | { readonly kind: 'address'; readonly address: string }
  | { readonly kind: 'apex' | 'branch' | 'unknown' };

/** `SUBJECT.service`, optionally followed by `DATACENTER`, or by `NAMESPACE.ns` and `DATACENTER.dc`. */
const SERVICE = /^(.+)\.service(?:\.([^.]+)|(?:\.([^.]+)\.ns)?(?:\.([^.]+)\.dc)?)$/;
/** RFC 2782: `_NAME._TAG`. */
const SRV_SUBJECT = /^_([^.]+)\._([^.]+)$/;
const ADDRESS = /^([0-9a-f]{8}|[0-9a-f]{32})\.addr(?:\.[^.]+)?$/;
/** Resolvers that minimize their queries (RFC 9156) ask for these first, and would stop at NXDOMAIN. */
const BRANCH = /^(?:(?:_[^.]+\.)?service|addr)(?:\.|$)|^[^.]+$|^[^.]+\.(?:ns|dc)$|^(?:[^.]+\.)?ns\.[^.]+\.dc$/;

/** @param relative - in lower case, without the domain */
export function parseName(relative: string): ZoneName {
  if (relative === '') return { kind: 'apex' };
  const [, subject = relative, short, namespace, long] = SERVICE.exec(relative) ?? [];
  const place = { kind: 'service', namespace, datacenter: short ?? long } as const;
  const [, name, protocol] = SRV_SUBJECT.exec(subject) ?? [];
  // Consul: the protocol is a tag, except that `_tcp` matches all instances.
  if (name !== undefined) return { ...place, service: name, tag: protocol === 'tcp' ? undefined : protocol };
  if (subject !== relative && !/^_[^.]+$/.test(subject)) {
    const dot = subject.lastIndexOf('.');
    return { ...place, service: subject.slice(dot + 1), tag: dot === -1 ? undefined : subject.slice(0, dot) };
  }
  const [, hex] = ADDRESS.exec(relative) ?? [];
  if (hex !== undefined) return { kind: 'address', address: addressOf(hex) };
  return { kind: BRANCH.test(relative) ? 'branch' : 'unknown' };
}

const addressOf = (hex: string): string =>
  hex.length === 8 ? Buffer.from(hex, 'hex').join('.') : hex.replace(/(.{4})(?!$)/g, '$1:');

const HOST_NAME = /^(?=.{1,253}$)[\w-]{1,63}(?:\.[\w-]{1,63})*$/;

/** The record type for a service's address; `undefined` if DNS cannot express it. Jobs may register any text. */
export function recordTypeOf(address: string): 'A' | 'AAAA' | 'CNAME' | undefined {
  const version = isIP(address);
  if (version === 4) return 'A';
  if (version === 6) return address.includes('%') ? undefined : 'AAAA';
  return HOST_NAME.test(address.replace(/\.$/, '')) ? 'CNAME' : undefined;
}

/** An IP address as the label of `HEX.addr.DOMAIN`, which resolves without any state. */
export function addressLabel(address: string): string {
  if (!address.includes(':')) return Buffer.from(address.split('.').map(Number)).toString('hex');
  // A URL has the canonical form, which has no dotted part.
  const halves = new URL(`http://[${address}]`).hostname.slice(1, -1).split('::');
  const [head = '', tail = ''] = halves.map((half) =>
    half.replace(/[^:]+/g, (group) => group.padStart(4, '0')).replaceAll(':', ''),
  );
  return head + tail.padStart(32 - head.length, '0');
}
