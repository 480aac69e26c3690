import { SteppeError } from '@steppe/values';
import { appendFileSync, closeSync, existsSync, openSync, readSync, statSync, truncateSync } from 'node:fs';
import type { ChainEnd } from './audit-record.js';
import { CHAIN_START, verifyRecord } from './audit-record.js';

/** Version 0.2.0 recorded whole paths: up to 2 MiB, at six bytes for an escaped character. */
const MAX_LINE_BYTES = 16 * 1_024 * 1_024;
const BLOCK_BYTES = 64 * 1_024;
const RECORD_START = '{"Seq":';

interface RecoveredChain {
  readonly end: ChainEnd;
  /** Size of the half-written record that was removed. */
  readonly discardedBytes: number;
}

/**
 * Finds the end of a file's hash chain, and repairs a last line that a crash or a full disk has interrupted. Checks only
 * the last record; `steppe audit verify` checks the whole chain.
 * @throws AUDIT_LOG_INVALID, without changing the file, for damage that an interrupted write cannot cause
 */
export function recoverChain(path: string): RecoveredChain {
  const stats = existsSync(path) ? statSync(path) : undefined;
  if (stats?.isFile() !== true) return { end: CHAIN_START, discardedBytes: 0 };
  const file = openSync(path, 'r');
  try {
    const tail = readLineBefore(file, stats.size);
    const unterminated = verifyRecord(tail.text);
    if (typeof unterminated !== 'string') {
      appendFileSync(path, '\n');
      return { end: unterminated, discardedBytes: 0 };
    }
    let last = { start: tail.start, text: '' };
    let torn = tail;
    while (last.text === '' && last.start > 0) {
      last = readLineBefore(file, last.start - 1);
      if (!last.text.includes('\0')) continue;
      torn = last;
      last = { start: torn.start, text: '' };
    }
    const end = last.text === '' && beginsLikeRecord(torn.text) ? CHAIN_START : verifyRecord(last.text);
    if (typeof end === 'string') throw invalid(path, end);
    if (torn.start < stats.size) truncateSync(path, torn.start);
    return { end, discardedBytes: stats.size - torn.start };
  } finally {
    closeSync(file);
  }
}

/** Tells a half-written first record from another program's file. A power cut can leave zeros in place of data. */
const beginsLikeRecord = (text: string): boolean =>
  RECORD_START.startsWith(text.slice(0, RECORD_START.length).split('\0', 1)[0] ?? '');

/** Reads from the previous newline up to the offset `end`. */
function readLineBefore(file: number, end: number): { readonly start: number; readonly text: string } {
  let start = end;
  for (let newline = -1; newline === -1 && start > 0; ) {
    const from = Math.max(0, start - BLOCK_BYTES);
    newline = readRange(file, from, start).lastIndexOf('\n');
    start = from + newline + 1;
  }
  const line = readRange(file, start, Math.min(end, start + MAX_LINE_BYTES));
  return { start, text: line.toString('utf8').trim() };
}

function readRange(file: number, from: number, to: number): Buffer {
  const bytes = Buffer.alloc(to - from);
  readSync(file, bytes, 0, bytes.length, from);
  return bytes;
}

const invalid = (path: string, reason: string): SteppeError =>
  new SteppeError(
    { code: 'AUDIT_LOG_INVALID', path },
    `audit_log.path: the last line of ${path} is invalid: ${reason}; move the file aside to start a new log`,
  );
