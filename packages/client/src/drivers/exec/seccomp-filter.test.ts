import { describe, expect, test } from '@jest/globals';
import { seccompFilter } from './seccomp-filter.js';

const VERDICTS: Readonly<Record<number, string>> = {
  0x7fff0000: 'allow',
  0x80000000: 'kill',
  0x50001: 'EPERM',
  0x50026: 'ENOSYS',
};

/** Interprets a filter, because a machine can load only that of its own architecture. */
function verdict(filter: Buffer, abi: number, call: number, argument = 0): string | undefined {
  let value = 0;
  for (let at = 0; ; at += 8) {
    const [opcode, operand] = [filter.readUInt16LE(at), filter.readUInt32LE(at + 4)];
    if (opcode === 0x06) return VERDICTS[operand];
    if (opcode === 0x20) value = [call, abi, 0, 0, argument][operand / 4] ?? 0;
    const holds = { 0x15: value === operand, 0x35: value >= operand, 0x45: (value & operand) !== 0 }[opcode];
    if (holds !== undefined) at += 8 * filter.readUInt8(at + (holds ? 2 : 3));
  }
}

describe.each([
  {
    name: 'x64',
    abi: 0xc000003e,
    compat: 0x40000003,
    clone: 56,
    denied: [248, 249, 250, 321, 323],
    denied32: [286, 287, 288, 357, 374],
  },
  {
    name: 'arm64',
    abi: 0xc00000b7,
    compat: 0x40000028,
    clone: 220,
    denied: [217, 218, 219, 280, 282],
    denied32: [309, 310, 311, 386, 388],
  },
] as const)('on $name', ({ name, abi, compat, clone, denied, denied32 }) => {
  const deniedBy = (filter: Buffer, id: number): readonly number[] =>
    Array.from({ length: 600 }, (_, call) => call).filter((call) => verdict(filter, id, call, 0x10000000) !== 'allow');

  test('the default filter denies the same calls to 64-bit and 32-bit programs', () => {
    const filter = seccompFilter(name, 'default', []);
    expect([deniedBy(filter, abi), deniedBy(filter, compat)]).toEqual([denied, denied32]);
    expect(verdict(filter, abi, 0x40000000 + denied[0])).toBe('ENOSYS');
  });

  test('the strict filter allows new processes, but no user namespaces or 32-bit programs', () => {
    const filter = seccompFilter(name, 'strict', []);
    expect(verdict(filter, abi, clone, 0x11)).toBe('allow');
    expect(verdict(filter, abi, clone, 0x10000011)).toBe('EPERM');
    expect(verdict(filter, compat, 1)).toBe('kill');
  });

  test('capabilities lift all rules but those for keyrings and io_uring', () => {
    expect(deniedBy(seccompFilter(name, 'strict', ['all']), abi)).toEqual([...denied.slice(0, 3), 425, 426, 427]);
  });
});
