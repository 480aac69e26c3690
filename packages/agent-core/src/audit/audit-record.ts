import { JSON_OBJECT, tryDecodeJson } from '@steppe/domain/decoding/internal';
import { createHash } from 'node:crypto';

const MAX_FIELD_LENGTH = 1_024;

/** A request and its result, without body, query and secret. */
export interface AuditEntry {
  /** RFC 3339. */
  readonly time: string;
  readonly requestId: string;
  /** Number of agents that forwarded the request. */
  readonly hops: number;
  readonly method: string;
  readonly path: string;
  /** Such as `token:<accessor>` or `join-token:<id>`; empty if the caller is unknown. */
  readonly caller: string;
  /** The caller's IP address; for a forwarded request, as the agent at `forwardedBy` claims. */
  readonly address: string;
  readonly forwardedBy?: string | undefined;
  /** Empty if the request concerns no namespace. */
  readonly namespace: string;
  readonly decision: 'authorised' | 'denied' | 'omitted';
  readonly status: number;
  /** For a login, whose new token is the caller. The subject is empty unless it was verified. */
  readonly login?: { readonly authMethod: string; readonly subject: string } | undefined;
  /** Set only for an enrollment. */
  readonly machine?: { readonly role: string; readonly name: string } | undefined;
  /** Numbers of requests without a record, by quota. */
  readonly omitted?: Readonly<Record<string, number>>;
  /** Size of a half-written record that was removed at the start. */
  readonly discardedBytes?: number;
}

/** The end of a hash chain. */
export interface ChainEnd {
  /** Number of the last record; 0 if there is none. */
  readonly sequence: number;
  /** Hash of the last record. */
  readonly hash: string;
}

/** The start of a chain, before the first record. */
export const CHAIN_START: ChainEnd = { sequence: 0, hash: '0'.repeat(64) };

/**
 * Creates a line of the log, including the newline, and the new end of the chain. Each hash covers its line and the
 * previous hash.
 */
export function chainRecord(entry: AuditEntry, before: ChainEnd): { readonly line: string; readonly end: ChainEnd } {
  const sequence = before.sequence + 1;
  const content = {
    Seq: sequence,
    Time: entry.time,
    RequestID: entry.requestId,
    Hops: entry.hops,
    Method: entry.method,
    Path: truncate(entry.path),
    Namespace: truncate(entry.namespace),
    Caller: truncate(entry.caller),
    Address: entry.address,
    ...(entry.forwardedBy !== undefined && { ForwardedBy: entry.forwardedBy }),
    Decision: entry.decision,
    Status: entry.status,
    ...(entry.login && { AuthMethod: truncate(entry.login.authMethod), Subject: truncate(entry.login.subject) }),
    ...(entry.machine && { Role: entry.machine.role, Name: truncate(entry.machine.name) }),
    ...(entry.omitted && { Omitted: entry.omitted }),
    ...(entry.discardedBytes !== undefined && { DiscardedBytes: entry.discardedBytes }),
    Prev: before.hash,
  };
  const hash = hashOf(content);
  return { line: `${JSON.stringify({ ...content, Hash: hash })}\n`, end: { sequence, hash } };
}

/**
 * Checks a line, and its link to the previous one if that is given.
 * @returns the new end of the chain, or a description of the problem
 */
export function verifyRecord(line: string, before?: ChainEnd): ChainEnd | string {
  // The hash covers all fields in their order, so the record is not converted.
  const record = tryDecodeJson(JSON_OBJECT, line);
  if (record === undefined) return 'not a record';
  const { Hash: hash, ...content } = record;
  if (typeof hash !== 'string' || hashOf(content) !== hash) return 'its content does not match its hash';
  const { Seq: sequence, Prev: previous } = content;
  if (before === undefined) return typeof sequence === 'number' ? { sequence, hash } : 'not a record';
  if (previous !== before.hash) return 'it does not link to the previous record';
  if (sequence !== before.sequence + 1)
    return `its sequence number is ${String(sequence)}, expected ${before.sequence + 1}`;
  return { sequence: before.sequence + 1, hash };
}

const truncate = (text: string): string =>
  text.length > MAX_FIELD_LENGTH ? `${text.slice(0, MAX_FIELD_LENGTH)}...` : text;

const hashOf = (content: object): string => createHash('sha256').update(JSON.stringify(content)).digest('hex');
