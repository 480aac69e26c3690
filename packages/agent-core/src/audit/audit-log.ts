import { appendFileSync, closeSync, existsSync, openSync, readSync, statSync, truncateSync } from 'node:fs';
import { callerLabel } from '@steppe/acl/internal';
import { encodeTimestamp } from '@steppe/domain/internal';
import { authenticatedLabel, type AuditedCall, type AuditedRequest, type AuditedRoute } from '@steppe/http/internal';
import { RotatingLogFile } from '@steppe/log-stream';
import { logFilePath } from '@steppe/log-stream/internal';
import type { Clock, Logger, Phase, Startable, Timer } from '@steppe/runtime';
import { SteppeError } from '@steppe/values';
import { openLogFile, type LogFile } from '../log-files/open-log-file.js';
import { AuditQuota, type RequestOrigin } from './audit-quota.js';
import { CHAIN_START, chainRecord, verifyRecord, type AuditEntry, type ChainEnd } from './audit-record.js';
import { FileFlusher } from './file-flusher.js';

export interface AuditLogOptions {
  /** `undefined` if the audit log is disabled. */
  readonly path: string | undefined;
  /** Whether a reply waits until its record has been flushed. Default: no. */
  readonly waitForDisk?: boolean | undefined;
}

const READING: ReadonlySet<string> = new Set(['GET', 'HEAD', 'OPTIONS']);
/** Interval of the records that count omitted ones. */
const SUMMARY_MS = 60_000;
const NO_REQUEST = {
  requestId: '',
  hops: 0,
  method: '',
  path: '',
  caller: '',
  address: '',
  namespace: '',
  decision: 'omitted',
  status: 0,
} as const;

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
 * Records writes and reads of secrets with their caller and decision, as lines of JSON. The hash of each line covers
 * the previous one, so that changed or removed records are detected. Each record is flushed at once, but requests
 * wait for that only with `waitForDisk`.
 */
export class AuditLog implements Startable {
  readonly name = 'audit-log';
  readonly phase: Phase = 'storage';
  readonly #file: LogFile | undefined;
  readonly #flusher: FileFlusher | undefined;
  readonly #clock: Clock;
  readonly #logger: Logger | undefined;
  readonly #quota: AuditQuota;
  readonly #waitsForDisk: boolean;
  /** Releases the replies whose records are not written yet. */
  readonly #waiting: (() => void)[] = [];
  #isWriting = false;
  #isFailing = false;
  #isStopped = false;
  #end = CHAIN_START;
  #summary: Timer | undefined;

  /**
   * Continues the hash chain of an existing file.
   * @throws LOG_FILE_UNWRITABLE; AUDIT_LOG_INVALID if the last complete line is not a record
   */
  constructor(
    { path, waitForDisk = false }: AuditLogOptions,
    { clock, logger }: { readonly clock: Clock; readonly logger?: Logger },
  ) {
    this.#clock = clock;
    this.#logger = logger;
    this.#quota = new AuditQuota(clock);
    this.#waitsForDisk = waitForDisk;
    if (path === undefined) return;
    const { end, discardedBytes } = recoverChain(logFilePath(path));
    const onError = (error: Error): void => {
      if (!this.#isFailing) logger?.error('failed to write the audit log', { path, error });
    };
    const onStatus = (isWorking: boolean): void => {
      this.#isFailing = !isWorking;
      logger?.faults?.set(this, isWorking ? undefined : 'the audit log cannot be written to audit_log.path');
      if (isWorking) void this.#flusher?.flush();
      // The request has already taken effect, so its reply must not wait for a disk that may stay full.
      else this.#release();
    };
    this.#file = openLogFile(
      { path, rotateDurationMs: 0, flushes: true },
      { clock, onStatus, onError, onDrained: () => this.#release() },
    );
    const onFlushed = (hasSucceeded: boolean): void =>
      logger?.faults?.set(onFlushed, hasSucceeded ? undefined : 'the audit log cannot be flushed to the disk');
    // A writer process flushes by itself.
    if (this.#file instanceof RotatingLogFile) this.#flusher = new FileFlusher(this.#file.currentPath, onFlushed);
    this.#end = end;
    if (discardedBytes > 0) this.#writeGap({ discardedBytes });
  }

  async start(): Promise<void> {
    // The constructor opens the file.
  }

  async stop(): Promise<void> {
    this.#summarize();
    this.#isStopped = true;
    await this.#file?.close();
    if (this.#isFailing) this.#logger?.error('the audit records that could not be written are lost');
    this.#release();
    await this.#flusher?.close();
  }

  /** Starts the record of a request; `undefined` for reads without secrets, and if the log is disabled. */
  begin(
    call: AuditedCall,
    { mutates = false, revealsSecrets = false, path: route = '' }: Partial<AuditedRoute> = {},
  ): AuditedRequest | undefined {
    if (this.#file === undefined) return undefined;
    const isRead = !mutates && READING.has(call.method);
    if (isRead && !revealsSecrets) return undefined;
    // A socket has no address once the caller has closed it.
    const address = call.connection?.remoteAddress ?? call.forwardedFor ?? '';
    let namespace = '';
    let machine: AuditEntry['machine'];
    let caller = '';
    let isAuthenticated = false;
    let login: AuditEntry['login'];
    return {
      by: (resolved) => {
        caller = callerLabel(resolved);
        isAuthenticated = authenticatedLabel(resolved) !== undefined;
      },
      noteLogin: ({ authMethod, subject = '', accessorId }) => {
        login = { authMethod, subject };
        if (accessorId === undefined) return;
        caller = `token:${accessorId}`;
        isAuthenticated = true;
      },
      noteEnrollment: ({ joinTokenId, ...noted }) => {
        machine = noted;
        caller = `join-token:${joinTokenId}`;
        isAuthenticated = true;
      },
      noteNamespace: (noted) => {
        namespace = noted;
      },
      end: (status) =>
        this.#write(call, { caller, address, namespace, status, login, machine }, { isAuthenticated, isRead, route }),
      ...(this.#waitsForDisk && { stored: () => this.#waitUntilStored() }),
    };
  }

  #write(
    call: AuditedCall,
    result: Pick<AuditEntry, 'caller' | 'address' | 'namespace' | 'status' | 'login' | 'machine'>,
    origin: RequestOrigin,
  ): void {
    // Refused logins have various statuses.
    const isDenied = result.login === undefined ? [401, 403].includes(result.status) : result.status >= 400;
    const entry: AuditEntry = {
      time: encodeTimestamp(this.#clock.now()),
      requestId: call.id,
      hops: call.hops,
      forwardedBy: call.forwardedBy,
      method: call.method,
      path: call.url.replace(/\?.*/s, ''),
      decision: isDenied ? 'denied' : 'authorised',
      ...result,
    };
    const record = chainRecord(entry, this.#end);
    if (this.#quota.admit(entry, origin, Buffer.byteLength(record.line))) this.#append(record);
    else this.#summary ??= this.#clock.setTimer(SUMMARY_MS, () => this.#summarize());
  }

  #summarize(): void {
    if (this.#summary === undefined) return;
    this.#summary.cancel();
    this.#summary = undefined;
    this.#writeGap({ omitted: this.#quota.takeOmitted() });
  }

  /** Records that something is missing. The record has all the usual fields, for programs that expect them. */
  #writeGap(gap: Pick<AuditEntry, 'omitted' | 'discardedBytes'>): void {
    this.#append(chainRecord({ ...NO_REQUEST, time: encodeTimestamp(this.#clock.now()), ...gap }, this.#end));
  }

  #append({ line, end }: { readonly line: string; readonly end: ChainEnd }): void {
    this.#end = end;
    this.#isWriting = true;
    this.#file?.write(line);
  }

  async #waitUntilStored(): Promise<void> {
    if (this.#isWriting && !this.#isStopped) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    await this.#flusher?.flush();
  }

  #release(): void {
    this.#isWriting = false;
    for (const resolve of this.#waiting.splice(0)) resolve();
  }
}

/**
 * Finds the end of a file's hash chain, and repairs a last line that a crash or a full disk has interrupted. Checks only
 * the last record; `steppe audit verify` checks the whole chain.
 * @throws AUDIT_LOG_INVALID, without changing the file, for damage that an interrupted write cannot cause
 */
function recoverChain(path: string): RecoveredChain {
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
