import { errorMessage, isSteppeError } from '@steppe/values';
import { apiError, HTTP_ERRORS } from './api-error.js';
import type { ErrorRow, ErrorTable } from './error-table.js';

/** An error as sent to the client. */
export interface HttpFailure {
  readonly status: number;
  /** The complete body: plain text without a newline. */
  readonly text: string;
}

/** Maps errors that handlers throw to status and text. Replace it to support additional error codes. */
export interface HttpErrorMapper {
  map(error: unknown): HttpFailure;
}

/** Statuses of errors from other packages; their message is the body. */
const STATUS_BY_CODE: Readonly<Record<string, number>> = {
  ACL_CHECK_INVALID: 400,
  ACL_PERMISSION_DENIED: 403,
  ACL_POLICY_INVALID: 400,
  ACL_REQUEST_INVALID: 400,
  ACL_TOKEN_NOT_FOUND: 403,
  ACL_TOKEN_EXPIRED: 403,
  ACL_TOKEN_MALFORMED: 403,
  CLIENT_ALLOC_NOT_ENDED: 400,
  CLIENT_ALLOC_NOT_RUNNING: 400,
  CLIENT_FILE_NOT_FOUND: 404,
  CLIENT_FILE_RANGE_INVALID: 400,
  CLIENT_FILE_REFUSED: 403,
  CLIENT_METADATA_INVALID: 400,
  CLIENT_PORT_UNAVAILABLE: 400,
  CLIENT_SERVERS_UNREACHABLE: 400,
  CLIENT_TASK_NOT_RUNNING: 400,
  CLIENT_TASK_UNKNOWN: 404,
  DRIVER_SIGNAL_INVALID: 400,
  FIELD_INVALID: 400,
  FIELD_UNSUPPORTED: 400,
  FILTER_INVALID: 400,
  FILTER_NOT_APPLICABLE: 400,
  HCL_SYNTAX: 400,
  HEAP_SNAPSHOT_REFUSED: 409,
  HEAP_SNAPSHOT_RUNNING: 409,
  KEYRING_KEY_INVALID: 400,
  LOG_FILE_UNDEFINED: 400,
  MEMBER_NOT_PRUNABLE: 400,
  PAGE_TOKEN_INVALID: 400,
  PROFILE_FORMAT_INVALID: 400,
  PROFILE_HISTORY_OFF: 400,
  PROFILE_UNKNOWN: 404,
  SCHEDULER_CONFIG_INVALID: 400,
  STATE_KEY_INVALID: 400,
  STATE_PEER_NEEDED: 400,
  STATE_TRANSACTION_TOO_LARGE: 413,
  WIRE_INVALID: 400,
};

/** Error messages that determine the status, even after other agents have prefixed them. */
const STATUS_BY_SUFFIX: readonly (readonly [suffix: string, status: number])[] = [
  ['Permission denied', 403],
  ['ACL token not found', 403],
  ['Job registration, dispatch, and scale are disabled by the scheduler configuration', 403],
  ['Filter expression cannot be used with other filter parameters', 400],
];

/** Failures to reach the servers. They belong to no resource, and have no row because their text can decide the status. */
const OUTAGES: ReadonlySet<string> = new Set([
  'ACL_SERVERS_UNREACHABLE',
  'CLIENT_SERVERS_UNKNOWN',
  'RPC_UNREACHABLE',
  'STATE_DEPOSED',
]);

/** @param tables - errors besides those of the request pipeline */
export const rowsByCode = (tables: readonly ErrorTable[]): ReadonlyMap<string, ErrorRow> =>
  new Map([HTTP_ERRORS, ...tables].flatMap((table): [string, ErrorRow][] => Object.entries(table)));

/** The log level of a request that fails with a status of 500 or more. Only faults of the agent are errors. */
export function failureLevel(
  error: unknown,
  status: number,
  rows: ReadonlyMap<string, ErrorRow>,
): 'debug' | 'warn' | 'error' {
  const declaredLevel = (each: unknown): ErrorRow['level'] => {
    if (!isSteppeError(each)) return undefined;
    return OUTAGES.has(each.code) ? 'warn' : rows.get(each.code)?.level;
  };
  if (status === 501) return 'debug';
  // Forwarding wraps the error of the connection.
  return declaredLevel(error) ?? (error instanceof Error && declaredLevel(error.cause) === 'warn' ? 'warn' : 'error');
}

/** Maps errors as Nomad does: by code, then by known suffix, else 500 with the full text. */
export class TableErrorMapper implements HttpErrorMapper {
  readonly #rows: ReadonlyMap<string, ErrorRow>;

  /** @param tables - errors besides those of the request pipeline */
  constructor(tables: readonly ErrorTable[] = []) {
    this.#rows = rowsByCode(tables);
  }

  map(error: unknown): HttpFailure {
    const text = errorMessage(error);
    if (isSteppeError(error)) {
      const row = this.#rows.get(error.code);
      if (row !== undefined)
        return { status: 'status' in error.detail ? (error.detail.status as number) : row.status, text };
      const status = STATUS_BY_CODE[error.code];
      if (status !== undefined) return { status, text };
      // For a client this is the same as asking a server that is not the leader: nothing was written, and it retries.
      if (error.code === 'STATE_DEPOSED') return this.map(apiError('NO_LEADER'));
    }
    // Nomad: other agents send coded errors as text.
    const coded = /^(?:rpc error: )?RPC Error:: (\d{3}),(.*)$/s.exec(text);
    if (coded?.[1] !== undefined) return { status: Number(coded[1]), text: coded[2] ?? '' };
    for (const [suffix, status] of STATUS_BY_SUFFIX) if (text.endsWith(suffix)) return { status, text: suffix };
    return { status: 500, text };
  }
}
