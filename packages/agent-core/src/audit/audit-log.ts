import { callerLabel } from '@steppe/acl';
import { encodeTimestamp, SteppeError } from '@steppe/domain';
import type { ApiCall, AuditedRequest } from '@steppe/http/internal';
import { RotatingLogFile } from '@steppe/log-stream';
import type { Clock, Phase, Startable } from '@steppe/runtime';
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import type { AuditEntry, ChainEnd } from './audit-record.js';
import { CHAIN_START, chainRecord, verifyRecord } from './audit-record.js';

export interface AuditLogOptions {
  /** `undefined` if the audit log is disabled. */
  readonly path: string | undefined;
}

const READING: ReadonlySet<string> = new Set(['GET', 'HEAD', 'OPTIONS']);
/** Far above the size of a record, because the limit for request headers also limits paths. */
const MAX_RECORD_BYTES = 64 * 1_024;

/**
 * Records every mutating request with its caller and decision, as lines of JSON. The hash of each line covers the
 * previous one, so that changed or removed records are detected. Requests do not wait for the disk.
 */
export class AuditLog implements Startable {
  readonly name = 'audit-log';
  readonly phase: Phase = 'storage';
  readonly #file: RotatingLogFile | undefined;
  readonly #clock: Clock;
  #end = CHAIN_START;

  /**
   * Continues the hash chain of an existing file.
   * @throws LOG_FILE_UNWRITABLE; AUDIT_LOG_INVALID if the file does not end with a record
   */
  constructor({ path }: AuditLogOptions, { clock }: { readonly clock: Clock }) {
    this.#clock = clock;
    if (path === undefined) return;
    this.#file = new RotatingLogFile({ path, rotateDurationMs: 0 }, { clock });
    this.#end = lastRecord(this.#file.currentPath);
  }

  async start(): Promise<void> {
    // The constructor opens the file.
  }

  async stop(): Promise<void> {
    await this.#file?.close();
  }

  /**
   * Starts the record of a request; `undefined` for read-only requests, and if the log is disabled.
   * @param mutates - records the request regardless of its method
   */
  begin(call: ApiCall, { mutates = false }: { readonly mutates?: boolean } = {}): AuditedRequest | undefined {
    if (this.#file === undefined) return undefined;
    if (!mutates && READING.has(call.method)) return undefined;
    let caller = '';
    let login: AuditEntry['login'];
    return {
      by: (resolved) => {
        caller = callerLabel(resolved);
      },
      noteLogin: ({ authMethod, subject = '', accessorId }) => {
        login = { authMethod, subject };
        if (accessorId !== undefined) caller = `token:${accessorId}`;
      },
      end: (status) => this.#write(call, { caller, status, ...(login && { login }) }),
    };
  }

  #write(call: ApiCall, result: Pick<AuditEntry, 'caller' | 'status' | 'login'>): void {
    // Refused logins have various statuses.
    const isDenied = result.login === undefined ? [401, 403].includes(result.status) : result.status >= 400;
    const { line, end } = chainRecord(
      {
        time: encodeTimestamp(this.#clock.now()),
        requestId: call.id,
        hops: call.hops,
        method: call.method,
        path: call.url.replace(/\?.*/s, ''),
        decision: isDenied ? 'denied' : 'authorised',
        ...result,
      },
      this.#end,
    );
    this.#end = end;
    this.#file?.write(line);
  }
}

/** Reads the end of a file's hash chain. */
function lastRecord(path: string): ChainEnd {
  const line = lastLine(path);
  if (line === undefined) return CHAIN_START;
  // Checks only the last record; `steppe audit verify` checks the whole chain.
  const { Seq: sequence, Prev: hash } = parsed(line, path);
  const end = verifyRecord(line, { sequence: sequence - 1, hash });
  if (typeof end === 'string') throw invalid(path, end);
  return end;
}

function parsed(line: string, path: string): { readonly Seq: number; readonly Prev: string } {
  try {
    const record = JSON.parse(line) as { readonly Seq: number; readonly Prev: string } | null;
    if (typeof record?.Seq === 'number' && typeof record.Prev === 'string') return record;
  } catch {
    // Reported below.
  }
  throw invalid(path, 'not a record');
}

function lastLine(path: string): string | undefined {
  const file = openSync(path, 'r');
  try {
    const { size } = fstatSync(file);
    const tail = Buffer.alloc(Math.min(size, MAX_RECORD_BYTES));
    readSync(file, tail, 0, tail.length, size - tail.length);
    return tail.toString('utf8').trimEnd().split('\n').at(-1) || undefined;
  } finally {
    closeSync(file);
  }
}

const invalid = (path: string, reason: string): SteppeError =>
  new SteppeError(
    { code: 'AUDIT_LOG_INVALID', path },
    `audit_log.path: the last line of ${path} is invalid: ${reason}; move the file aside to start a new log`,
  );
