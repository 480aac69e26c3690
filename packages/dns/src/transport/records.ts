import dnsPacket, { type Answer } from 'dns-packet';

export const HEADER_BYTES = 12;
/** The type, class, TTL and data length of a record. */
export const FIXED_BYTES = 10;
const SOA_NUMBERS_BYTES = 20;

/** A record without its owner name, encoded once for many replies. */
export interface EncodedRecord {
  /** The fixed fields and the data, without `names`. */
  readonly bytes: Uint8Array;
  /** The names that begin the data, and that each reply compresses. */
  readonly names?: readonly string[];
  /** The address of an SRV record's target, for the additional section. Records with the same target share it. */
  readonly target?: { readonly name: string; readonly address: EncodedRecord } | undefined;
  /** The position of an SRV record on a hash ring. Its set is sorted by this. */
  readonly rank?: number;
}

/** Records with the same owner name. Each reply has them in random order. */
export interface RecordSet {
  readonly name: string;
  readonly records: readonly EncodedRecord[];
  /** A sample of this many records counts as the whole set. */
  readonly limit?: number | undefined;
}

export function encodeRecord(record: Answer): EncodedRecord {
  // A copy, because a slice would retain the whole buffer. The root name takes one byte.
  const bytes = new Uint8Array(dnsPacket.encode({ answers: [{ ...record, name: '.' }] }).subarray(HEADER_BYTES + 1));
  if (record.type === 'CNAME' || record.type === 'NS')
    return { bytes: bytes.slice(0, FIXED_BYTES), names: [record.data] };
  // RFC 2782 forbids compressing the target of an SRV record.
  if (record.type !== 'SOA') return { bytes };
  return {
    bytes: Uint8Array.of(...bytes.subarray(0, FIXED_BYTES), ...bytes.subarray(-SOA_NUMBERS_BYTES)),
    names: [record.data.mname, record.data.rname],
  };
}

export const recordSetOf = (record: Answer): RecordSet => ({ name: record.name, records: [encodeRecord(record)] });

/** Whether a record may have this name, which lacks the final dot. */
export const isHostName = (name: string): boolean => /^(?=.{1,253}$)[\w-]{1,63}(?:\.[\w-]{1,63})*$/.test(name);
