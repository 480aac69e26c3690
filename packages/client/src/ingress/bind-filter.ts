/** Lets the processes of one task of the ingress bind its ports. */
export interface Pass {
  /** Their real group ID, which is random and secret. */
  readonly gid: number;
  /** IDs of their cgroups of version 2; `undefined` for any. */
  readonly cgroups?: readonly string[] | undefined;
}

export interface BindRules {
  readonly ports: readonly number[];
  readonly passes: readonly Pass[];
  /** When the filter stops refusing, on the kernel's monotonic clock. */
  readonly untilNs: bigint;
}

const OPCODE = {
  loadField: 0x61,
  loadWide: 0x18,
  set: 0xb7,
  copy: 0xbf,
  shiftRight: 0x77,
  jumpEqual: 0x15,
  jumpUnequal: 0x55,
  jumpUnequalRegister: 0x5d,
  jumpBelowRegister: 0xad,
  call: 0x85,
  exit: 0x95,
} as const;
/** See bpf-helpers(7). */
const HELPER = { monotonicNs: 5, uidAndGid: 15, cgroupId: 80, networkCookie: 122, setError: 187 } as const;
/** Offsets in `struct bpf_sock_addr`. */
const FIELD = { port: 24, type: 32 } as const;
/** A program gets its argument in the register in which a helper does. Helpers preserve only the last register here. */
const [RESULT, ARGUMENT, SCRATCH, GID] = [0, 1, 2, 6];
const SOCK_STREAM = 1;
const EADDRINUSE = 98;
/** Hexadecimal digits of an instruction. */
const LENGTH = 16;

/**
 * The eBPF program, in hexadecimal, that refuses to bind TCP sockets to these ports. Its loader replaces `cookie_l` and
 * `cookie_h` with the halves of the cookie that identifies the network namespace.
 * @param setsError - whether it refuses with EADDRINUSE instead of EPERM, which needs Linux 5.18
 */
export function bindFilter({ ports, passes, untilNs }: BindRules, setsError: boolean): string {
  const allow = exit(1);
  const admit = ({ gid, cgroups }: Pass): string =>
    unless(
      { opcode: OPCODE.jumpUnequal, target: GID, value: gid },
      cgroups?.map((id) => loadScratch(BigInt(id)) + unlessResult(OPCODE.jumpUnequalRegister, allow)).join('') ?? allow,
    );
  const guard = [
    call(HELPER.monotonicNs) + loadScratch(untilNs) + unlessResult(OPCODE.jumpBelowRegister, allow),
    call(HELPER.uidAndGid) + encode({ opcode: OPCODE.copy, target: GID, source: RESULT }),
    encode({ opcode: OPCODE.shiftRight, target: GID, value: 32 }),
    call(HELPER.cgroupId) + passes.map(admit).join(''),
    setsError ? encode({ opcode: OPCODE.set, target: ARGUMENT, value: -EADDRINUSE }) + call(HELPER.setError) : '',
    exit(0),
  ];
  return [
    loadField(FIELD.type) + unless({ opcode: OPCODE.jumpEqual, target: SCRATCH, value: SOCK_STREAM }, allow),
    loadField(FIELD.port),
    ports.reduce(
      (rest, port) => unless({ opcode: OPCODE.jumpEqual, target: SCRATCH, value: inNetworkOrder(port) }, rest),
      allow,
    ),
    call(HELPER.networkCookie) + wide('cookie_l', 'cookie_h'),
    unlessResult(OPCODE.jumpUnequalRegister, guard.join('')),
    allow,
  ].join('');
}

interface Instruction {
  readonly opcode: number;
  readonly target?: number;
  readonly source?: number;
  readonly offset?: number;
  readonly value?: number;
}

function encode({ opcode, target = 0, source = 0, offset = 0, value = 0 }: Instruction): string {
  const bytes = Buffer.from([opcode, target | (source << 4), 0, 0, 0, 0, 0, 0]);
  bytes.writeInt16LE(offset, 2);
  bytes.writeInt32LE(value, 4);
  return bytes.toString('hex');
}

/** The jump skips the body. */
const unless = (jump: Instruction, body: string): string => encode({ ...jump, offset: body.length / LENGTH }) + body;

const unlessResult = (opcode: number, body: string): string =>
  unless({ opcode, target: RESULT, source: SCRATCH }, body);

const call = (helper: number): string => encode({ opcode: OPCODE.call, value: helper });

const exit = (value: number): string => encode({ opcode: OPCODE.set, value }) + encode({ opcode: OPCODE.exit });

const loadField = (offset: number): string =>
  encode({ opcode: OPCODE.loadField, target: SCRATCH, source: ARGUMENT, offset });

/** A constant of 64 bits takes two instructions. */
const wide = (low: string, high: string): string =>
  `${encode({ opcode: OPCODE.loadWide, target: SCRATCH }).slice(0, 8)}${low}00000000${high}`;

function loadScratch(value: bigint): string {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64LE(value);
  return wide(bytes.toString('hex', 0, 4), bytes.toString('hex', 4));
}

const inNetworkOrder = (port: number): number => ((port & 0xff) << 8) | (port >> 8);
