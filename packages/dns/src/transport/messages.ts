import dnsPacket, { type Answer, type OptAnswer, type Packet, type Question } from 'dns-packet';

const RCODES = { NOERROR: 0, FORMERR: 1, SERVFAIL: 2, NXDOMAIN: 3, NOTIMP: 4, REFUSED: 5, BADVERS: 16 } as const;
type Rcode = keyof typeof RCODES;

const HEADER_BYTES = 12;
const IS_RESPONSE = 0x8000;
const OPCODE = 0x7800;
/** An OPT record and a signature. Decoding more would cost time, and no query needs them. */
const MAX_QUERY_RECORDS = 2;
const PLAIN_UDP_BYTES = 512;
/** Larger datagrams may be fragmented. */
const MAX_UDP_BYTES = 1_232;
const MAX_TCP_BYTES = 65_535;

export type Protocol = 'udp' | 'tcp';

export interface Query {
  readonly id: number;
  readonly flags: number;
  /** `undefined` if it cannot be decoded, or not be repeated exactly, as with a dot in a label. */
  readonly question?: Question | undefined;
  /** The name that was asked for, also if the question cannot be repeated. */
  readonly name?: string;
  /** The size of UDP replies that the client accepts; `undefined` without EDNS. */
  readonly udpBytes?: number | undefined;
  /** Why the query cannot be answered. */
  readonly problem?: Rcode | undefined;
}

export interface Resolution {
  readonly rcode: Rcode;
  readonly answers?: readonly Answer[];
  readonly authorities?: readonly Answer[];
  readonly additionals?: readonly Answer[];
  /** The target of the last alias, if only a recursor knows its addresses. */
  readonly outsideName?: string;
}

/** @returns `undefined` for what must get no reply. Replying to replies could keep two servers busy forever. */
export function decodeQuery(message: Buffer): Query | undefined {
  if (message.length < HEADER_BYTES) return undefined;
  const header = { id: message.readUInt16BE(0), flags: message.readUInt16BE(2) };
  if ((header.flags & IS_RESPONSE) !== 0) return undefined;
  if ((header.flags & OPCODE) !== 0) return { ...header, problem: 'NOTIMP' };
  const records = message.readUInt16BE(6) + message.readUInt16BE(8) + message.readUInt16BE(10);
  const packet = message.readUInt16BE(4) === 1 && records <= MAX_QUERY_RECORDS ? decodePacket(message) : undefined;
  const [question] = packet?.questions ?? [];
  const [edns, second] = packet?.additionals?.filter((each): each is OptAnswer => each.type === 'OPT') ?? [];
  if (question === undefined || second !== undefined) return { ...header, problem: 'FORMERR' };
  const known = { ...header, name: question.name, udpBytes: edns?.udpPayloadSize };
  const repeated = dnsPacket.encode({ questions: [question] }).subarray(HEADER_BYTES);
  if (!repeated.equals(message.subarray(HEADER_BYTES, HEADER_BYTES + repeated.length))) {
    return { ...known, problem: 'FORMERR' };
  }
  if (edns !== undefined && edns.ednsVersion !== 0) return { ...known, question, problem: 'BADVERS' };
  return { ...known, question, problem: ['IN', 'ANY'].includes(question.class ?? '') ? undefined : 'REFUSED' };
}

/** `undefined` if it is malformed. */
export function decodePacket(message: Buffer): Packet | undefined {
  try {
    return dnsPacket.decode(message);
  } catch {
    return undefined;
  }
}

/** Encodes as many records as the client accepts. Only missing answers set the truncation flag (RFC 2181, section 9). */
export function encodeReply(
  query: Query,
  { rcode, answers = [], authorities = [], additionals = [] }: Resolution,
  { protocol, recurses }: { readonly protocol: Protocol; readonly recurses: boolean },
): Buffer {
  const code = RCODES[rcode];
  const questions = query.question === undefined ? [] : [query.question];
  const edns = query.udpBytes === undefined ? [] : [optRecord(code)];
  const udpBytes = Math.min(Math.max(query.udpBytes ?? 0, PLAIN_UDP_BYTES), MAX_UDP_BYTES);
  let room =
    (protocol === 'tcp' ? MAX_TCP_BYTES : udpBytes) - dnsPacket.encodingLength({ questions, additionals: edns });
  const fitting = (records: readonly Answer[]): Answer[] => {
    const end = records.findIndex((record) => {
      room -= dnsPacket.encodingLength({ answers: [record] }) - HEADER_BYTES;
      return room < 0;
    });
    return records.slice(0, end === -1 ? undefined : end);
  };
  const sections = { answers: fitting(answers), authorities: fitting(authorities) };
  const flags =
    (query.flags & (OPCODE | dnsPacket.RECURSION_DESIRED)) |
    (rcode === 'NOERROR' || rcode === 'NXDOMAIN' ? dnsPacket.AUTHORITATIVE_ANSWER : 0) |
    (sections.answers.length < answers.length ? dnsPacket.TRUNCATED_RESPONSE : 0) |
    (recurses ? dnsPacket.RECURSION_AVAILABLE : 0) |
    (code & 0xf);
  const head = { type: 'response', id: query.id, flags, questions } as const;
  return dnsPacket.encode({ ...head, ...sections, additionals: [...fitting(additionals), ...edns] });
}

/** Whether a message replies to a query with this id. */
export const isReplyTo = (query: Buffer, message: Buffer): boolean =>
  message.length >= HEADER_BYTES &&
  message.readUInt16BE(0) === query.readUInt16BE(0) &&
  (message.readUInt16BE(2) & IS_RESPONSE) !== 0;

/** Whether another recursor may know better. */
export const isServerFailure = (reply: Buffer): boolean =>
  [RCODES.SERVFAIL, RCODES.NOTIMP, RCODES.REFUSED].some((code) => (reply.readUInt16BE(2) & 0xf) === code);

const optRecord = (code: number): OptAnswer => ({
  type: 'OPT',
  name: '.',
  udpPayloadSize: MAX_UDP_BYTES,
  extendedRcode: code >> 4,
  ednsVersion: 0,
  flags: 0,
  flag_do: false,
  options: [],
});
