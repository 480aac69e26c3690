/** The result of one run of a check. */
export interface CheckOutcome {
  /** Only scripts can warn. */
  readonly status: 'success' | 'warning' | 'failure';
  /** Status of an HTTP reply, or 0. */
  readonly statusCode: number;
  /** The output that users see. */
  readonly output: string;
}

/** The address and timeout of a check. */
export interface CheckTarget {
  readonly host: string;
  readonly port: number;
  readonly signal: AbortSignal;
}

export const succeeded = (output: string, statusCode = 0): CheckOutcome => ({ status: 'success', statusCode, output });
export const failed = (output: string, statusCode = 0): CheckOutcome => ({ status: 'failure', statusCode, output });
