import { NO_AGENT, WANTS_HTTPS } from '../errors.js';
import { otherUseOf } from './other-ports.js';
import type { Target } from './target.js';

/** First byte of a TLS alert record, with which a server aborts the handshake. */
const TLS_ALERT = 0x15;

interface NetworkError extends NodeJS.ErrnoException {
  readonly address?: string;
  readonly port?: number;
  readonly rawPacket?: Uint8Array;
}

/** Why there is no response. A refused connection is worded as in Nomad. */
export function transportProblem(error: unknown, target: Target): string {
  // A host with several addresses fails with an error for each, and no message.
  const { errors } = error as { readonly errors?: unknown };
  if (Array.isArray(errors)) return errors.map((each) => transportProblem(each, target)).join('; ');
  const { code = '', message, address, port, rawPacket } = error as NetworkError;
  if (code === 'ECONNREFUSED') {
    const peer =
      port === undefined ? `unix ${address}` : `tcp ${address?.includes(':') ? `[${address}]` : address}:${port}`;
    return `dial ${peer}: connect: connection refused`;
  }
  const isTls = /SSL routines|^ERR_SSL_/.test(`${code} ${message}`);
  const isClosed = message === 'socket hang up';
  // Another scheme or a client certificate would not help at such a port.
  if (otherUseOf(target) !== undefined && (isTls || isClosed || code.startsWith('HPE_'))) {
    return `the port does not answer ${target.isSecure ? 'HTTPS' : 'HTTP'} requests`;
  }
  if (isClosed) {
    return `the connection was closed without a response${target.isSecure ? '' : '; the agent may require HTTPS'}`;
  }
  if (code.startsWith('HPE_'))
    return rawPacket?.[0] === TLS_ALERT ? WANTS_HTTPS : `the response is not HTTP: ${NO_AGENT}`;
  return isTls ? tlsProblem(message) : message || code;
}

/** OpenSSL's message lists locations in its own code and ends with the reason. */
function tlsProblem(text: string): string {
  if (/wrong version number|packet length too long|http request/i.test(text)) {
    return 'the agent uses HTTP, not HTTPS: the address must begin with http://';
  }
  const reason = /SSL routines:[^:]*:([^:]+)/.exec(text)?.[1] ?? text;
  return /certificate required|handshake failure|bad certificate/i.test(reason)
    ? `${reason}: the agent may require a client certificate (-client-cert and -client-key)`
    : `TLS: ${reason}`;
}
