/** The gRPC status codes that Steppe distinguishes. https://grpc.github.io/grpc/core/md_doc_statuscodes.html */
export const GrpcStatus = {
  ok: 0,
  cancelled: 1,
  unknown: 2,
  deadlineExceeded: 4,
  resourceExhausted: 8,
  failedPrecondition: 9,
  outOfRange: 11,
  internal: 13,
  unavailable: 14,
  unauthenticated: 16,
} as const;

/** A failed call, with the server's own message or the connection's error. */
export class GrpcError extends Error {
  override readonly name = 'GrpcError';
  readonly code: number;

  constructor(code: number, message: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause });
    this.code = code;
  }
}

/** Converts a network error to the status `unavailable`, which causes a failover. */
export const unavailable = (cause: unknown): GrpcError =>
  cause instanceof GrpcError
    ? cause
    : new GrpcError(GrpcStatus.unavailable, cause instanceof Error ? cause.message : String(cause), cause);
