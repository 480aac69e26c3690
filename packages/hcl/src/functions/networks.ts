import { toInteger } from '../values/big-float.js';
import type { Type } from '../values/type.js';
import { listOf, NUMBER, TEXT } from '../values/type.js';
import type { Value } from '../values/value.js';
import { list, text } from '../values/value.js';
import { countAt, numberOf, stringArgument } from './arguments.js';
import type { HclFunction, Parameter } from './hcl-function.js';
import { FunctionError } from './hcl-function.js';
import type { IpPrefix } from './ip-prefix.js';
import { formatAddress, formatPrefix, parsePrefix } from './ip-prefix.js';

const PREFIX: Parameter = { name: 'prefix', type: TEXT };
const TEXTS: Type = listOf(TEXT);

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
