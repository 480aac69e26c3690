import { BlockList, isIPv4, isIPv6 } from 'node:net';
import { patternOrProblem } from '../pattern/text-pattern.js';
import { byPreference, familyOf, isForwardable, isPrivate, isPublic, type InterfaceAddress } from './interfaces.js';

type Addresses = readonly InterfaceAddress[];

/** A step of an address template: returns addresses, or a string in the last step. @throws an `Error` */
export type Filter = (addresses: Addresses, ...args: readonly string[]) => Addresses | string;

/** Functions that can start an address template. */
export const SOURCES: Readonly<Record<string, Filter>> = {
  GetAllInterfaces: (all) => all,
  GetDefaultInterfaces: (all) => byPreference(all.filter(({ isDefaultRoute }) => isDefaultRoute === true)),
  GetPrivateInterfaces: (all) => byPreference(all.filter(isPrivate)),
  GetPublicInterfaces: (all) => byPreference(all.filter(isPublic)),
  GetPrivateIP: (all) => firstAddress(all.filter(isPrivate)),
  GetPrivateIPs: (all) => joined(byPreference(all.filter(isPrivate)), 'address', ' '),
  GetPublicIP: (all) => firstAddress(all.filter(isPublic)),
  GetPublicIPs: (all) => joined(byPreference(all.filter(isPublic)), 'address', ' '),
  GetInterfaceIP: (all, name = '') => firstAddress(all.filter((each) => each.interface === name)),
  GetInterfaceIPs: (all, name = '') =>
    joined(byPreference(all.filter((each) => each.interface === name)), 'address', ' '),
};

/** Functions that can follow in an address template. */
export const FILTERS: Readonly<Record<string, Filter>> = {
  include: (addresses, by = '', value = '') => addresses.filter(selector(by, value)),
  exclude: (addresses, by = '', value = '') => {
    const isMeant = selector(by, value);
    return addresses.filter((each) => !isMeant(each));
  },
  sort: (addresses, keys = '') => sorted(addresses, keys.split(',')),
  unique: (addresses, name = 'address') => {
    const read = attribute(name);
    return addresses.filter((each, index) => addresses.findIndex((other) => read(other) === read(each)) === index);
  },
  limit: (addresses, count = '') => addresses.slice(0, wholeNumber(count)),
  offset: (addresses, count = '') => addresses.slice(wholeNumber(count)),
  attr: (addresses, name = '') => addresses.map(attribute(name))[0] ?? '',
  join: (addresses, name = '', separator = '') => joined(addresses, name, separator),
};

const firstAddress = (addresses: Addresses): string => byPreference(addresses)[0]?.address ?? '';
const joined = (addresses: Addresses, name: string, separator: string): string =>
  addresses.map(attribute(name)).join(separator);

function wholeNumber(text: string): number {
  if (/^\d+$/.test(text)) return Number(text);
  throw new Error(`${JSON.stringify(text)} is not a whole number`);
}

const sizeOf = ({ address }: InterfaceAddress): number => (isIPv4(address) ? 32 : 128);
const bitsOf = (each: InterfaceAddress): number => each.prefixLength ?? sizeOf(each);
const flagsOf = (each: InterfaceAddress): string =>
  ['up', each.internal ? 'loopback' : '', isForwardable(each) ? 'forwardable' : '']
    .filter((flag) => flag !== '')
    .join('|');

const ATTRIBUTES: Readonly<Record<string, (each: InterfaceAddress) => string>> = {
  address: ({ address }) => address,
  host: ({ address }) => address,
  name: (each) => each.interface,
  type: ({ address }) => (isIPv4(address) ? 'IPv4' : 'IPv6'),
  flags: flagsOf,
  mask_bits: (each) => `${bitsOf(each)}`,
  string: (each) => (bitsOf(each) === sizeOf(each) ? each.address : `${each.address}/${bitsOf(each)}`),
};

function attribute(name: string): (each: InterfaceAddress) => string {
  const found = Object.hasOwn(ATTRIBUTES, name.toLowerCase()) ? ATTRIBUTES[name.toLowerCase()] : undefined;
  if (found !== undefined) return found;
  throw new Error(
    `unknown attribute ${JSON.stringify(name)}; valid attributes are ${Object.keys(ATTRIBUTES).join(', ')}`,
  );
}

/** Networks by the RFC that defines them. */
const RFCS: Readonly<Record<string, readonly string[]>> = {
  '1918': ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16'],
  '3927': ['169.254.0.0/16'],
  '4193': ['fc00::/7'],
  '4291': ['::1/128', 'fe80::/10', 'ff00::/8'],
  '6598': ['100.64.0.0/10'],
  '6890': [
    '0.0.0.0/8',
    '10.0.0.0/8',
    '100.64.0.0/10',
    '127.0.0.0/8',
    '169.254.0.0/16',
    '172.16.0.0/12',
    '192.0.0.0/24',
    '192.0.2.0/24',
    '192.168.0.0/16',
    '198.18.0.0/15',
    '198.51.100.0/24',
    '203.0.113.0/24',
    '240.0.0.0/4',
    '::1/128',
    '2001:db8::/32',
    'fc00::/7',
    'fe80::/10',
  ],
};

/** Builds the condition of `include` and `exclude`. */
function selector(by: string, value: string): (each: InterfaceAddress) => boolean {
  switch (by.toLowerCase()) {
    case 'name':
      return matching(value, (each) => each.interface);
    case 'address':
      return matching(value, ({ address }) => address);
    case 'flag':
    case 'flags': {
      const flags = value.toLowerCase().split('|');
      return (each) => flags.every((flag) => flagsOf(each).split('|').includes(flag));
    }
    case 'network':
      return within([value]);
    case 'rfc': {
      const networks = Object.hasOwn(RFCS, value) ? RFCS[value] : undefined;
      if (networks === undefined)
        throw new Error(`unknown RFC ${value}; supported RFCs are ${Object.keys(RFCS).join(', ')}`);
      return within(networks);
    }
    case 'size':
      return (each) => `${2n ** BigInt(sizeOf(each) - bitsOf(each))}` === value;
    case 'type': {
      const types = value.toLowerCase().split('|');
      return ({ address }) => types.includes('ip') || types.includes(familyOf(address));
    }
    default:
      throw new Error(
        `unknown selector ${JSON.stringify(by)}; valid selectors are name, address, flags, network, rfc, size, type`,
      );
  }
}

function matching(source: string, read: (each: InterfaceAddress) => string): (each: InterfaceAddress) => boolean {
  const pattern = patternOrProblem(source);
  if (typeof pattern === 'string') throw new Error(pattern);
  return (each) => pattern.test(read(each));
}

function within(networks: readonly string[]): (each: InterfaceAddress) => boolean {
  const list = new BlockList();
  for (const network of networks) {
    const [address = '', bits = ''] = network.split('/');
    if (
      (!isIPv4(address) && !isIPv6(address)) ||
      !/^\d{1,3}$/.test(bits) ||
      Number(bits) > (isIPv4(address) ? 32 : 128)
    ) {
      throw new Error(`${JSON.stringify(network)} is not a network such as "10.0.0.0/8"`);
    }
    list.addSubnet(address, Number(bits), familyOf(address));
  }
  return ({ address }) => list.check(address, familyOf(address));
}

const SORT_KEYS: Readonly<Record<string, (a: InterfaceAddress, b: InterfaceAddress) => number>> = {
  address: (a, b) => valueOf(a.address).localeCompare(valueOf(b.address)),
  default: (a, b) => Number(b.isDefaultRoute ?? false) - Number(a.isDefaultRoute ?? false),
  name: (a, b) => a.interface.localeCompare(b.interface),
  private: (a, b) => Number(isPrivate(b)) - Number(isPrivate(a)),
  size: (a, b) => bitsOf(b) - bitsOf(a),
  type: (a, b) => familyOf(a.address).localeCompare(familyOf(b.address)),
};

/** The address as fixed-width digits, so that it sorts as a string. */
const valueOf = (address: string): string =>
  isIPv4(address)
    ? address
        .split('.')
        .map((part) => part.padStart(3, '0'))
        .join('.')
    : address;

/** @param keys - most significant first; a minus sign reverses the order */
function sorted(addresses: Addresses, keys: readonly string[]): Addresses {
  const comparisons = keys.map((key) => {
    const name = key.trim().replace(/^[+-]/, '').toLowerCase();
    const compare = Object.hasOwn(SORT_KEYS, name) ? SORT_KEYS[name] : undefined;
    if (compare === undefined)
      throw new Error(`cannot sort by ${JSON.stringify(key)}; valid keys are ${Object.keys(SORT_KEYS).join(', ')}`);
    return { compare, sign: key.trim().startsWith('-') ? -1 : 1 };
  });
  return addresses.toSorted((a, b) => {
    for (const { compare, sign } of comparisons) {
      const order = compare(a, b);
      if (order !== 0) return order * sign;
    }
    return 0;
  });
}
