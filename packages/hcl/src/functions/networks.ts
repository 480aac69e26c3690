import { isIPv4, isIPv6 } from 'node:net';
import type { IPv4, IPv6 } from 'ipaddr.js';
import { toInteger } from '../values/big-float.js';
import { listOf, NUMBER, TEXT, type Type } from '../values/type.js';
import { list, text, type Value } from '../values/value.js';
import { countAt, numberOf, stringArgument } from './arguments.js';
import { FunctionError, type HclFunction, type Parameter } from './hcl-function.js';
import { loadIpaddr } from './libraries.cjs';

const PREFIX: Parameter = { name: 'prefix', type: TEXT };
const TEXTS: Type = listOf(TEXT);

/** A CIDR block such as `10.0.0.0/24`. */
interface IpPrefix {
  /** Length of an address in bits: 32 or 128. */
  readonly size: number;
  /** The prefix length in bits. */
  readonly length: number;
  /** The first address. */
  readonly first: bigint;
}

export const NETWORK_FUNCTIONS: Readonly<Record<string, HclFunction>> = {
  cidrhost: {
    parameters: [PREFIX, { name: 'hostnum', type: NUMBER }],
    returns: TEXT,
    call: (args) => {
      const { first, length, size } = prefixAt(args, 0);
      const host = wholeAt(args, 1);
      const count = 1n << BigInt(size - length);
      if (host >= count || host < -count) {
        throw new FunctionError(`prefix of ${length} does not accommodate a host numbered ${host}`);
      }
      return text(formatAddress(first + (host < 0n ? count + host : host), size));
    },
  },
  cidrnetmask: {
    parameters: [PREFIX],
    returns: TEXT,
    call: (args) => {
      const { length, size } = prefixAt(args, 0);
      const hostBits = BigInt(size - length);
      return text(formatAddress((((1n << BigInt(size)) - 1n) >> hostBits) << hostBits, size));
    },
  },
  cidrsubnet: {
    parameters: [PREFIX, { name: 'newbits', type: NUMBER }, { name: 'netnum', type: NUMBER }],
    returns: TEXT,
    call: (args) => {
      const prefix = prefixAt(args, 0);
      const bits = countAt(args, 1);
      const length = extended(prefix, bits);
      const network = wholeAt(args, 2);
      if (network < 0n || network >= 1n << BigInt(bits)) {
        throw new FunctionError(`prefix extension of ${bits} does not accommodate a subnet numbered ${network}`);
      }
      const first = prefix.first + (network << BigInt(prefix.size - length));
      return text(formatPrefix({ ...prefix, first, length }));
    },
  },
  cidrsubnets: {
    parameters: [PREFIX],
    rest: { name: 'newbits', type: NUMBER },
    returns: TEXTS,
    call: (args, { budget }) => {
      budget.takeElements(args.length - 1);
      const prefix = prefixAt(args, 0);
      const end = prefix.first + (1n << BigInt(prefix.size - prefix.length));
      let next = prefix.first;
      const subnets = args.slice(1).map((_, at) => {
        const length = extended(prefix, countAt(args, at + 1));
        const hostBits = BigInt(prefix.size - length);
        const count = 1n << hostBits;
        // Each subnet is aligned to its size.
        const first = ((next + count - 1n) >> hostBits) << hostBits;
        next = first + count;
        if (next > end) throw new FunctionError(`no space is left for a subnet with a prefix of ${length}`, at + 1);
        return text(formatPrefix({ ...prefix, first, length }));
      });
      return list(TEXT, subnets);
    },
  },
};

function prefixAt(args: readonly Value[], position: number): IpPrefix {
  const source = stringArgument(args[position]);
  const prefix = parsePrefix(source);
  if (prefix === undefined) throw new FunctionError(`invalid CIDR address: ${source}`, position);
  return prefix;
}

/** Reads an integer of any size, because host numbers have up to 128 bits. */
function wholeAt(args: readonly Value[], position: number): bigint {
  const whole = toInteger(numberOf(args[position]));
  if (whole === undefined) throw new FunctionError('a whole number is required', position);
  return whole;
}

/** Length of a prefix after adding bits. */
function extended({ length, size }: IpPrefix, bits: number): number {
  if (bits < 0) throw new FunctionError('a prefix can only be extended', 1);
  if (length + bits > size) {
    throw new FunctionError(`insufficient address space to extend prefix of ${length} by ${bits}`);
  }
  return length + bits;
}

/** Parses a CIDR block and clears its host bits; `undefined` if it is invalid. */
function parsePrefix(source: string): IpPrefix | undefined {
  const [, address = '', digits = ''] = /^([^/%]+)\/(\d{1,3})$/.exec(source) ?? [];
  // Unlike ipaddr.js, Node and Go reject octal, hexadecimal and short forms of IPv4 addresses.
  const size = isIPv4(address) ? 32 : isIPv6(address) ? 128 : 0;
  const length = Number(digits);
  if (size === 0 || length > size) return undefined;
  const hostBits = BigInt(size - length);
  return { size, length, first: (addressBits(address) >> hostBits) << hostBits };
}

const formatPrefix = ({ first, length, size }: IpPrefix): string => `${formatAddress(first, size)}/${length}`;

function formatAddress(bits: bigint, size: number): string {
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
