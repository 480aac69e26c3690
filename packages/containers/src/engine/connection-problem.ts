import { errorMessage } from '@steppe/values';

/** Why there is no engine at the path of a socket. */
export const NO_SOCKET = 'the socket does not exist';

const BY_CODE: Readonly<Record<string, string>> = {
  ENOENT: NO_SOCKET,
  EACCES: 'permission denied',
  ECONNREFUSED: 'connection refused',
  ECONNRESET: 'the connection was closed',
  EPIPE: 'the connection was closed',
  ETIMEDOUT: 'the connection timed out',
};
/** OpenSSL puts addresses and source files around its reason. */
const OPENSSL_REASON = /:SSL routines:[^:]*:([^:]+)/;
const TLS_ADVICE: readonly (readonly [reason: RegExp, advice: string])[] = [
  [/wrong version number|packet length too long/, 'the endpoint does not use TLS'],
  [/alert (?:bad certificate|certificate|unknown ca)/, 'the engine needs a client certificate that it trusts'],
];

/** Describes the error of a connection with a message that stays the same from one attempt to the next. */
export function connectionProblem(error: unknown): string {
  const { code = '' } = error as NodeJS.ErrnoException;
  const message = errorMessage(error);
  const reason = OPENSSL_REASON.exec(message)?.[1];
  if (reason !== undefined) {
    const advice = TLS_ADVICE.find(([pattern]) => pattern.test(reason))?.[1];
    return `TLS handshake failed: ${reason}${advice === undefined ? '' : `; ${advice}`}`;
  }
  if (/CERT|UNABLE_TO_VERIFY/.test(code)) return `the TLS certificate of the engine is not accepted: ${message}`;
  if (code.startsWith('HPE_')) return 'not a container engine: the response is not HTTP';
  return BY_CODE[code] ?? message;
}
