import { createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';
import { CHAIN_START, verifyRecord, type ChainEnd } from './audit-record.js';

export interface AuditVerdict {
  /** Number of valid records before the first invalid one. */
  readonly records: number;
  /** Hash of the last valid record. Keep it elsewhere to detect later whether records are missing at the end. */
  readonly hash: string;
  /** Line number of the first invalid record, from 1, and the reason; absent if all records are valid. */
  readonly problem?: { readonly line: number; readonly reason: string };
}

/** Verifies the hash chain of an audit log. Rejects if the file cannot be read. */
export async function verifyAuditLog(path: string): Promise<AuditVerdict> {
  let end: ChainEnd = CHAIN_START;
  let line = 0;
  for await (const text of createInterface({ input: createReadStream(path), crlfDelay: Number.POSITIVE_INFINITY })) {
    line += 1;
    const next = verifyRecord(text, end);
    if (typeof next === 'string') return { records: end.sequence, hash: end.hash, problem: { line, reason: next } };
    end = next;
  }
  return { records: end.sequence, hash: end.hash };
}
