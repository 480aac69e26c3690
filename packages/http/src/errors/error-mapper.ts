import { errorMessage, isSteppeError } from '@steppe/domain';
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
  CLIENT_SERVERS_UNREACHABLE: 400,
  CLIENT_TASK_NOT_RUNNING: 400,
  CLIENT_TASK_UNKNOWN: 404,
  DRIVER_SIGNAL_INVALID: 400,
  FIELD_INVALID: 400,
  FIELD_UNSUPPORTED: 400,
  FILTER_INVALID: 400,
  FILTER_NOT_APPLICABLE: 400,
  HCL_SYNTAX: 400,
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

/** Maps errors as Nomad does: by code, then by known suffix, else 500 with the full text. */
export class TableErrorMapper implements HttpErrorMapper {
  readonly #rows: ReadonlyMap<string, ErrorRow>;

  /** @param tables - errors besides those of the request pipeline */
  constructor(tables: readonly ErrorTable[] = []) {
    this.#rows = new Map([HTTP_ERRORS, ...tables].flatMap((table): [string, ErrorRow][] => Object.entries(table)));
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
