const BRAND = Symbol.for('@steppe/domain/SteppeError');

/** The data of every Steppe error: a code for distinguishing errors, and fields specific to that code. */
export interface ErrorDetail {
  readonly code: string;
}

/**
 * The only error class in Steppe. Each package declares a union of details (`{ code: 'X', …data }`) in its `errors.ts`.
 * Callers recognise errors with {@link isSteppeError}, never by message or `instanceof`.
 */
export class SteppeError<D extends ErrorDetail = ErrorDetail> extends Error {
  override readonly name = 'SteppeError';
  readonly detail: D;

  constructor(detail: D, message: string, options?: { readonly cause?: unknown }) {
    super(message, options);
    this.detail = detail;
    Object.defineProperty(this, BRAND, { value: true });
  }

  get code(): D['code'] {
    return this.detail.code;
  }
}

/**
 * Whether `error` is a Steppe error, even from another installed copy of this package, optionally with a specific code.
 */
export function isSteppeError(error: unknown): error is SteppeError;
export function isSteppeError<C extends string>(
  error: unknown,
  code: C,
): error is SteppeError<ErrorDetail & { readonly code: C }>;
export function isSteppeError(error: unknown, code?: string): boolean {
  if (typeof error !== 'object' || error === null || !(BRAND in error)) return false;
  return code === undefined || ('detail' in error && (error.detail as ErrorDetail).code === code);
}

/** Returns the message of any thrown value, including errors from another realm (a `vm` context or a worker). */
export function errorMessage(error: unknown): string {
  const message = ownMessage(error);
  if (message !== '' || typeof error !== 'object') return message;
  // A connection to a host with several addresses fails with an `AggregateError` that has no message.
  const { errors, cause, code } = error as Partial<Record<'errors' | 'cause' | 'code', unknown>>;
  return (Array.isArray(errors) ? errors : [cause ?? code ?? '']).map(ownMessage).join('; ');
}

function ownMessage(error: unknown): string {
  const message = typeof error === 'object' && error !== null && 'message' in error ? error.message : undefined;
  if (typeof message === 'string') return message;
  try {
    return String(error);
  } catch {
    // An object without a prototype has no `toString`.
    return 'an object that is not an Error';
  }
}
