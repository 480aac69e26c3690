import { callerLabel } from '@steppe/acl';
import { encodeTimestamp } from '@steppe/domain';
import type { ApiCall, AuditedRequest } from '@steppe/http/internal';
import { authenticatedLabel } from '@steppe/http/internal';
import { logFilePath, RotatingLogFile } from '@steppe/log-stream';
import type { Clock, Phase, Startable, Timer } from '@steppe/runtime';
import type { RequestOrigin } from './audit-quota.js';
import { AuditQuota } from './audit-quota.js';
import type { AuditEntry, ChainEnd } from './audit-record.js';
import { CHAIN_START, chainRecord } from './audit-record.js';
import { recoverChain } from './recover-chain.js';

export interface AuditLogOptions {
  /** `undefined` if the audit log is disabled. */
  readonly path: string | undefined;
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
  decision: 'omitted',
  status: 0,
} as const;

type AuditedCall = Pick<ApiCall, 'id' | 'method' | 'url' | 'hops'>;

/**
 * Records mutating requests with their caller and decision, as lines of JSON. The hash of each line covers the
 * previous one, so that changed or removed records are detected. Requests do not wait for the disk.
 */
export class AuditLog implements Startable {
  readonly name = 'audit-log';
  readonly phase: Phase = 'storage';
  readonly #file: RotatingLogFile | undefined;
  readonly #clock: Clock;
  readonly #quota: AuditQuota;
  #end = CHAIN_START;
  #summary: Timer | undefined;

  /**
   * Continues the hash chain of an existing file.
   * @throws LOG_FILE_UNWRITABLE; AUDIT_LOG_INVALID if the last complete line is not a record
   */
  constructor({ path }: AuditLogOptions, { clock }: { readonly clock: Clock }) {
    this.#clock = clock;
    this.#quota = new AuditQuota(clock);
    if (path === undefined) return;
    const { end, discardedBytes } = recoverChain(logFilePath(path));
    this.#file = new RotatingLogFile({ path, rotateDurationMs: 0 }, { clock });
    this.#end = end;
    if (discardedBytes > 0) this.#writeGap({ discardedBytes });
  }

  async start(): Promise<void> {
    // The constructor opens the file.
  }

  async stop(): Promise<void> {
    this.#summarize();
    await this.#file?.close();
  }

  /**
   * Starts the record of a request; `undefined` for read-only requests, and if the log is disabled.
   * @param mutates - records the request regardless of its method
   */
  begin(
    call: AuditedCall,
    { mutates = false, path: route = '' }: { readonly mutates?: boolean; readonly path?: string } = {},
  ): AuditedRequest | undefined {
    if (this.#file === undefined) return undefined;
    if (!mutates && READING.has(call.method)) return undefined;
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
      end: (status) => this.#write(call, { caller, status, ...(login && { login }) }, { isAuthenticated, route }),
    };
  }

  #write(call: AuditedCall, result: Pick<AuditEntry, 'caller' | 'status' | 'login'>, origin: RequestOrigin): void {
    // Refused logins have various statuses.
    const isDenied = result.login === undefined ? [401, 403].includes(result.status) : result.status >= 400;
    const entry: AuditEntry = {
      time: encodeTimestamp(this.#clock.now()),
      requestId: call.id,
      hops: call.hops,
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
    this.#file?.write(line);
  }
}
