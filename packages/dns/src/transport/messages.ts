import dnsPacket, { type OptAnswer, type Packet, type Question } from 'dns-packet';
import { HEADER_BYTES, type RecordSet } from './records.js';
import { ReplyWriter, type WriterOptions } from './reply-writer.js';

const RCODES = { NOERROR: 0, FORMERR: 1, SERVFAIL: 2, NXDOMAIN: 3, NOTIMP: 4, REFUSED: 5, BADVERS: 16 } as const;
type Rcode = keyof typeof RCODES;

export const MAX_QUERY_BYTES = 4_096;
/** Larger datagrams may be fragmented. */
export const SAFE_UDP_BYTES = 1_232;
const MAX_LABEL_BYTES = 63;
const DOT = 0x2e;
const IS_RESPONSE = 0x8000;
const OPCODE = 0x7800;
/** An OPT record and a signature. Decoding more would cost time, and no query needs them. */
const MAX_QUERY_RECORDS = 2;
const OPT = encodeOpt('NOERROR');
const BADVERS_OPT = encodeOpt('BADVERS');

export type Protocol = 'udp' | 'tcp';

export interface Query {
  readonly id: number;
  readonly flags: number;
  /** `undefined` if it cannot be decoded, or not be repeated exactly, as with a dot in a label. */
  readonly question?: (Question & { readonly bytes: Uint8Array }) | undefined;
  /** The name that was asked for, also if the question cannot be repeated. */
  readonly name?: string;
  /** The size of UDP replies that the client accepts; `undefined` without EDNS. */
  readonly udpBytes?: number | undefined;
  /** Why the query cannot be answered. */
  readonly problem?: Rcode | undefined;
}

export interface Resolution {
  readonly rcode: Rcode;
  readonly answers?: readonly RecordSet[];
  readonly authorities?: readonly RecordSet[];
  readonly additionals?: readonly RecordSet[];
  /** The targets of SRV records whose addresses only a recursor knows. */
  readonly outsideTargets?: readonly string[];
  /** The target of the last alias, if only a recursor knows its addresses. */
  readonly outsideName?: string;
}

interface ReplyOptions extends WriterOptions {
  readonly protocol: Protocol;
  readonly recurses: boolean;
}

/** @returns `undefined` for what must get no reply. Replying to replies could keep two servers busy forever. */
export function decodeQuery(message: Buffer): Query | undefined {
  if (message.length < HEADER_BYTES) return undefined;
  const id = message.readUInt16BE(0);
  const flags = message.readUInt16BE(2);
  if ((flags & IS_RESPONSE) !== 0) return undefined;
  if ((flags & OPCODE) !== 0) return { id, flags, problem: 'NOTIMP' };
  const records = message.readUInt16BE(6) + message.readUInt16BE(8) + message.readUInt16BE(10);
  const packet = message.readUInt16BE(4) === 1 && records <= MAX_QUERY_RECORDS ? decodePacket(message) : undefined;
  const [question] = packet?.questions ?? [];
  const [edns, second] = packet?.additionals?.filter((each): each is OptAnswer => each.type === 'OPT') ?? [];
  if (question === undefined || second !== undefined) return { id, flags, problem: 'FORMERR' };
  const { name, type } = question;
  const udpBytes = edns?.udpPayloadSize;
  const bytes = questionBytes(message);
  if (bytes === undefined) return { id, flags, name, udpBytes, problem: 'FORMERR' };
  const refusal = question.class === 'IN' || question.class === 'ANY' ? undefined : 'REFUSED';
  const problem = edns !== undefined && edns.ednsVersion !== 0 ? 'BADVERS' : refusal;
  return { id, flags, name, udpBytes, problem, question: { name, type, bytes } };
}

/** The question of a well-formed query; `undefined` if its name has a pointer, or a dot in a label. */
function questionBytes(message: Buffer): Uint8Array | undefined {
  let at = HEADER_BYTES;
  for (let length = message.readUInt8(at); length > 0; length = message.readUInt8(at)) {
    if (length > MAX_LABEL_BYTES) return undefined;
    const last = at + length;
    for (at += 1; at <= last; at += 1) if (message[at] === DOT) return undefined;
  }
  // The root label, the type and the class follow.
  return message.subarray(HEADER_BYTES, at + 5);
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
  { protocol, recurses, maxBytes, clientKey, random }: ReplyOptions,
): Buffer {
  const { id, question, udpBytes } = query;
  const opt = udpBytes === undefined ? undefined : rcode === 'BADVERS' ? BADVERS_OPT : OPT;
  const writer = new ReplyWriter({ maxBytes: maxBytes - (opt?.length ?? 0), clientKey, random });
  if (question !== undefined) writer.writeQuestion(question.name, question.bytes);
  const answerCount = writer.writeSets(answers);
  const flags =
    IS_RESPONSE |
    (query.flags & (OPCODE | dnsPacket.RECURSION_DESIRED)) |
    (rcode === 'NOERROR' || rcode === 'NXDOMAIN' ? dnsPacket.AUTHORITATIVE_ANSWER : 0) |
    // Over TCP there is no larger reply to ask for, and a resolver might discard this one.
    (writer.isFull && protocol === 'udp' ? dnsPacket.TRUNCATED_RESPONSE : 0) |
    (recurses ? dnsPacket.RECURSION_AVAILABLE : 0) |
    (RCODES[rcode] & 0xf);
  const authorityCount = writer.writeSets(authorities);
  const additionalCount = writer.writeTargets() + writer.writeSets(additionals) + Number(opt !== undefined);
  return writer.finish([id, flags, Number(question !== undefined), answerCount, authorityCount, additionalCount], opt);
}

export const wantsRecursion = ({ flags }: Query): boolean => (flags & dnsPacket.RECURSION_DESIRED) !== 0;

export const isTruncated = (reply: Buffer): boolean => (reply.readUInt16BE(2) & dnsPacket.TRUNCATED_RESPONSE) !== 0;

/** Whether a message replies to a query with this id. */
export const isReplyTo = (query: Buffer, message: Buffer): boolean =>
  message.length >= HEADER_BYTES &&
  message.readUInt16BE(0) === query.readUInt16BE(0) &&
  (message.readUInt16BE(2) & IS_RESPONSE) !== 0;

/** Whether another recursor may know better. */
export const isServerFailure = (reply: Buffer): boolean =>
  [RCODES.SERVFAIL, RCODES.NOTIMP, RCODES.REFUSED].some((code) => (reply.readUInt16BE(2) & 0xf) === code);

function encodeOpt(rcode: Rcode): Uint8Array {
  const opt: OptAnswer = {
    type: 'OPT',
    name: '.',
    udpPayloadSize: SAFE_UDP_BYTES,
    extendedRcode: RCODES[rcode] >> 4,
    ednsVersion: 0,
    flags: 0,
    flag_do: false,
    options: [],
  };
  return dnsPacket.encode({ additionals: [opt] }).subarray(HEADER_BYTES);
}
