import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { fields, integer, type Infer } from '@steppe/domain/schema/internal';
import { errorMessage, isSteppeError, SteppeError } from '@steppe/values';
import * as v from 'valibot';
import { rpcError, type RemoteErrorDetail, type RpcErrorCode } from '../errors.js';
import { encodeTextFrame, FrameKind } from './frame.js';

/** Maximum length of an error message in UTF-16 units, so that it fits into a frame with any encoding. */
const MAX_MESSAGE_LENGTH = 8_192;

/** Error codes of this package that a peer may return. All others refer to the peer's own calls. */
const OWN_CODES: readonly string[] = [
  'RPC_DEADLINE_EXCEEDED',
  'RPC_MESSAGE_TOO_LARGE',
  'RPC_MESSAGE_INVALID',
  'RPC_METHOD_UNKNOWN',
  'RPC_METHOD_NOT_ALLOWED',
  'RPC_TOO_MANY_CALLS',
] satisfies readonly RpcErrorCode[];

const FAILURE = fields({
  code: v.exactOptional(v.pipe(v.string(), v.nonEmpty())),
  /** HTTP status of an error with a code. */
  status: v.exactOptional(integer(400, 599)),
  message: v.string(),
});

/** Encodes an error of a handler as a frame, with its message and, if it has them, its code and status. */
export function encodeFailure(error: unknown): Buffer {
  const detail = isSteppeError(error) ? error.detail : undefined;
  const status = detail !== undefined && 'status' in detail ? detail.status : undefined;
  const failure: Infer<typeof FAILURE> = {
    ...(detail === undefined ? {} : { code: detail.code }),
    ...(typeof status === 'number' ? { status } : {}),
    message: errorMessage(error).slice(0, MAX_MESSAGE_LENGTH),
  };
  return encodeTextFrame(FrameKind.failure, JSON.stringify(failure)) as Buffer;
}

/** Decodes the error in a failure frame. An invalid frame also results in an error. */
export function decodeFailure(payload: Buffer, method: string): SteppeError {
  const failure = tryDecodeJson(FAILURE, payload.toString('utf8'));
  if (failure === undefined) {
    return rpcError({ code: 'RPC_MESSAGE_INVALID', method }, `rpc: the error reply to ${method} is invalid`);
  }
  const { code, status, message } = failure;
  if (code === undefined) return rpcError({ code: 'RPC_REMOTE_FAILED', method }, message);
  if (OWN_CODES.includes(code)) return rpcError({ code: code as 'RPC_METHOD_UNKNOWN', method }, message);
  const detail: RemoteErrorDetail = { code, method, ...(status === undefined ? {} : { status }) };
  return new SteppeError(detail, message);
}

/** Parses a JSON payload; returns `undefined` if it is invalid. */
export function parseJson(payload: Buffer): { readonly value: unknown } | undefined {
  try {
    return { value: JSON.parse(payload.toString('utf8')) };
  } catch {
    // Not reported here, because the consequences depend on the frame.
    return undefined;
  }
}
