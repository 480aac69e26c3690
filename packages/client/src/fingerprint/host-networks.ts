import type { HostNetwork, NodeAddress } from '@steppe/domain';
import { BlockList, isIPv6, SocketAddress } from 'node:net';

/** An address of an interface, as `node:os` lists it. */
export interface InterfaceAddress {
  readonly address: string;
  readonly family: 'IPv4' | 'IPv6';
  readonly internal: boolean;
  readonly mac?: string;
}

/** Routable addresses, or link-local ones if the interface has no others; the preferred family first. */
export function usableAddresses(
  addresses: readonly InterfaceAddress[] = [],
  prefersIpv6 = false,
): readonly InterfaceAddress[] {
  const routable = addresses.filter(({ address }) => !/^(169\.254\.|fe[89ab][0-9a-f]:)/i.test(address));
  const usable = routable.length > 0 ? routable : addresses;
  const last = prefersIpv6 ? 'IPv4' : 'IPv6';
  return usable.toSorted((a, b) => Number(a.family === last) - Number(b.family === last));
}

/** The first of the wanted addresses that is in the list. An IPv6 address has many spellings. */
export const findAddress = (
  list: readonly InterfaceAddress[],
  wanted: readonly string[],
): InterfaceAddress | undefined =>
  wanted
    .map((address) => (isIPv6(address) ? new SocketAddress({ address, family: 'ipv6' }).address : address))
    .flatMap((text) => list.filter(({ address }) => address === text))[0];

/** Pairs each address of an interface with the host networks that it belongs to. */
export function addressesWithAliases(
  device: string,
  addresses: readonly InterfaceAddress[],
  {
    defaults,
    hostNetworks,
  }: { readonly defaults: readonly InterfaceAddress[]; readonly hostNetworks: readonly HostNetwork[] },
): readonly NodeAddress[] {
  return addresses.flatMap(({ address, family }) => {
    const aliases = hostNetworks.filter((network) => isIn(network, device, address));
    // A configured network of that name adds addresses to the main interface's.
    const isDefault =
      defaults.some((each) => each.address === address) && !aliases.some(({ name }) => name === DEFAULT);
    return [...aliases, ...(isDefault ? [{ name: DEFAULT, reservedPorts: '' }] : [])].map(
      ({ name, reservedPorts }): NodeAddress => ({
        family: family === 'IPv6' ? 'ipv6' : 'ipv4',
        alias: name,
        address,
        reservedPorts,
      }),
    );
  });
}

/** The host network of ports that name no other. */
const DEFAULT = 'default';

function isIn({ cidr, interface: device }: HostNetwork, name: string, address: string): boolean {
  if (device !== '' && device !== name) return false;
  return cidr === '' || rangesOf(cidr).check(address, isIPv6(address) ? 'ipv6' : 'ipv4');
}

function rangesOf(cidr: string): BlockList {
  const ranges = new BlockList();
  for (const range of cidr.split(',')) {
    const [network = '', bits] = range.trim().split('/');
    ranges.addSubnet(network, Number(bits), isIPv6(network) ? 'ipv6' : 'ipv4');
  }
  return ranges;
}
