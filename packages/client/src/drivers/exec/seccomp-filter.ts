import { hasCapability } from './capabilities.js';

/** The numbers of each system call on x86-64, i386, AArch64 and 32-bit Arm. */
const NUMBERS = {
  add_key: [248, 286, 217, 309],
  request_key: [249, 287, 218, 310],
  keyctl: [250, 288, 219, 311],
  bpf: [321, 357, 280, 386],
  userfaultfd: [323, 374, 282, 388],
  perf_event_open: [298, 336, 241, 364],
  io_uring_setup: [425, 425, 425, 425],
  io_uring_enter: [426, 426, 426, 426],
  io_uring_register: [427, 427, 427, 427],
  clone: [56, 120, 220, 120],
  clone3: [435, 435, 435, 435],
  unshare: [272, 310, 97, 337],
  seccomp: [317, 354, 277, 383],
} as const;

interface Abi {
  /** The `AUDIT_ARCH_` constant with which the kernel marks its calls. */
  readonly id: number;
  /** Index into the rows of {@link NUMBERS}. */
  readonly column: 0 | 1 | 2 | 3;
}

export type Architecture = 'x64' | 'arm64';

const ABIS: Readonly<Record<Architecture, { readonly native: Abi; readonly compat: Abi }>> = {
  x64: { native: { id: 0xc000_003e, column: 0 }, compat: { id: 0x4000_0003, column: 1 } },
  arm64: { native: { id: 0xc000_00b7, column: 2 }, compat: { id: 0x4000_0028, column: 3 } },
};

interface Rule {
  readonly calls: readonly (keyof typeof NUMBERS)[];
  /** Denies only the calls with this flag in their first argument. */
  readonly flag?: number;
  /** Capabilities that lift the rule, because they are granted for these calls. */
  readonly unless?: readonly string[];
}

const CLONE_NEWUSER = 0x1000_0000;

const DEFAULT_RULES: readonly Rule[] = [
  // All tasks of a user would share its keyring.
  { calls: ['add_key', 'request_key', 'keyctl'] },
  { calls: ['bpf'], unless: ['bpf', 'net_admin', 'sys_admin'] },
  { calls: ['userfaultfd'], unless: ['sys_ptrace'] },
];

const STRICT_RULES: readonly Rule[] = [
  ...DEFAULT_RULES,
  { calls: ['io_uring_setup', 'io_uring_enter', 'io_uring_register'] },
  { calls: ['perf_event_open'], unless: ['perfmon', 'sys_admin'] },
  { calls: ['clone', 'unshare'], flag: CLONE_NEWUSER, unless: ['sys_admin'] },
  // A filter cannot read the flags of `clone3`. C libraries fall back to `clone`.
  { calls: ['clone3'], unless: ['sys_admin'] },
];

/** An instruction of classic BPF. A jump skips a number of instructions. */
type Instruction = readonly [opcode: number, operand: number, skipIfTrue?: number, skipIfFalse?: number];

const OPCODE = { load: 0x20, jumpEqual: 0x15, jumpAtLeast: 0x35, jumpAnyBit: 0x45, return: 0x06 } as const;
/** Offsets in `struct seccomp_data`, see seccomp(2). */
const OFFSET = { number: 0, abi: 4, firstArgument: 16 } as const;
const ALLOW: Instruction = [OPCODE.return, 0x7fff_0000];
const KILL_PROCESS: Instruction = [OPCODE.return, 0x8000_0000];
const EPERM: Instruction = [OPCODE.return, 0x0005_0001];
/** Programs take this for a kernel without the feature, and use their fallback. */
const ENOSYS: Instruction = [OPCODE.return, 0x0005_0026];
/** The x32 ABI has the ID of x86-64, and would reach the denied calls under other numbers. */
const FIRST_X32_CALL = 0x4000_0000;

/** The number of the system call that loads a filter. */
export const seccompCall = (architecture: Architecture): number => NUMBERS.seccomp[ABIS[architecture].native.column];

/** The BPF program for a task with these capabilities. It allows every call that no rule denies. */
export function seccompFilter(
  architecture: Architecture,
  mode: 'default' | 'strict',
  capabilities: readonly string[],
): Buffer {
  const { native, compat } = ABIS[architecture];
  const rules = (mode === 'strict' ? STRICT_RULES : DEFAULT_RULES).filter(
    ({ unless = [] }) => !unless.some((name) => hasCapability(capabilities, name)),
  );
  const abis = mode === 'strict' ? [native] : [native, compat];
  const program: readonly Instruction[] = [
    [OPCODE.load, OFFSET.abi],
    ...abis.flatMap((abi) => when(OPCODE.jumpEqual, abi.id, checksOf(abi, rules))),
    KILL_PROCESS,
  ];
  return Buffer.concat(program.map(encode));
}

const checksOf = ({ column }: Abi, rules: readonly Rule[]): readonly Instruction[] => [
  [OPCODE.load, OFFSET.number],
  ...when(OPCODE.jumpAtLeast, FIRST_X32_CALL, [ENOSYS]),
  ...rules.flatMap((rule) =>
    rule.calls.flatMap((call) => when(OPCODE.jumpEqual, NUMBERS[call][column], verdictOf(rule))),
  ),
  ALLOW,
];

const verdictOf = ({ flag }: Rule): readonly Instruction[] =>
  flag === undefined
    ? [ENOSYS]
    : [[OPCODE.load, OFFSET.firstArgument], ...when(OPCODE.jumpAnyBit, flag, [EPERM]), ALLOW];

const when = (jump: number, operand: number, body: readonly Instruction[]): readonly Instruction[] => [
  [jump, operand, 0, body.length],
  ...body,
];

function encode([opcode, operand, skipIfTrue = 0, skipIfFalse = 0]: Instruction): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeUInt16LE(opcode, 0);
  bytes.writeUInt8(skipIfTrue, 2);
  bytes.writeUInt8(skipIfFalse, 3);
  bytes.writeUInt32LE(operand, 4);
  return bytes;
}
