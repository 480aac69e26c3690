import { BlockList, isIP, isIPv4 } from 'node:net';

/** One address of a network interface. */
export interface InterfaceAddress {
  readonly interface: string;
  /** The IP address as a string. */
  readonly address: string;
  /** Whether it is a loopback address. */
  readonly internal: boolean;
  /** Length of the network prefix in bits; by default the whole address. */
  readonly prefixLength?: number;
  /** Whether the default route of the machine uses this interface. */
  readonly isDefaultRoute?: boolean;
}

/** Returns the current addresses of the machine. */
export type Interfaces = () => readonly InterfaceAddress[];

const blocks = (...subnets: readonly string[]): BlockList => {
  const list = new BlockList();
  for (const subnet of subnets) {
    const [network = '', bits] = subnet.split('/');
    list.addSubnet(network, Number(bits), familyOf(network));
  }
  return list;
};

export const familyOf = (address: string): 'ipv4' | 'ipv6' => (isIPv4(address) ? 'ipv4' : 'ipv6');

const PRIVATE = blocks('10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', '100.64.0.0/10', 'fc00::/7');
const LINK_LOCAL = blocks('169.254.0.0/16', 'fe80::/10');

/** Whether the address is private according to RFC 1918, 6598 or 4193. */
export const isPrivateAddress = (address: string): boolean => PRIVATE.check(address, familyOf(address));

const NOT_ROUTED = blocks('0.0.0.0/8', '127.0.0.0/8', '169.254.0.0/16', '::/127', 'fe80::/10');

/** Whether a text is an IP address that hosts of the internet can have a route to. */
export const isPublicAddress = (text: string): boolean =>
  isIP(text) !== 0 && !isPrivateAddress(text) && !NOT_ROUTED.check(text, familyOf(text));

export const isPrivate = ({ address }: InterfaceAddress): boolean => isPrivateAddress(address);

const isLinkLocal = ({ address }: InterfaceAddress): boolean => LINK_LOCAL.check(address, familyOf(address));

/** Whether other machines can reach the address through a router. */
export const isForwardable = (candidate: InterfaceAddress): boolean => !candidate.internal && !isLinkLocal(candidate);

export const isPublic = (candidate: InterfaceAddress): boolean => isForwardable(candidate) && !isPrivate(candidate);

/**
 * Sorts addresses by preference: first those of the interface with the default route, because container bridges have
 * private addresses too; then IPv4 before IPv6; otherwise in the order of the machine.
 */
export const byPreference = (addresses: readonly InterfaceAddress[]): readonly InterfaceAddress[] =>
  addresses.toSorted((a, b) => rank(a) - rank(b));

const rank = ({ address, isDefaultRoute = false }: InterfaceAddress): number =>
  (isDefaultRoute ? 0 : 2) + (isIPv4(address) ? 0 : 1);

/** The preferred private address; `undefined` if the machine has none. */
export const privateAddress = (interfaces: Interfaces): string | undefined =>
  byPreference(interfaces().filter(isPrivate))[0]?.address;
