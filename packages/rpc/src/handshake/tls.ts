import { allowPartialChains, trustAnchors } from '@steppe/runtime/tls/internal';
import { errorMessage } from '@steppe/values';
import type { Socket } from 'node:net';
import { createServer, type SecureContextOptions, type TLSSocket } from 'node:tls';
import { HTTP_ON_RPC, RPC_ON_HTTP } from './refusal.js';
import type { RpcTls } from './security.js';

/** The protocol that both sides negotiate within TLS. */
export const ALPN = 'steppe-rpc/1';

export const contextOptions = ({ ca, cert, key, minVersion = 'TLSv1.2', ciphers }: RpcTls): SecureContextOptions => ({
  ...trustAnchors(ca),
  cert,
  key,
  minVersion,
  ...(ciphers === undefined || ciphers === '' ? {} : { ciphers }),
});

/**
 * Performs the TLS handshake on an accepted connection. Creates a server for each connection, which adapts to changed
 * certificates and costs little compared to the handshake. The peer's certificate still has to be checked.
 * @throws errors of the TLS handshake
 */
export function acceptTls(raw: Socket, tls: RpcTls): Promise<TLSSocket> {
  return new Promise((resolve, reject) => {
    const server = createServer({
      requestCert: true,
      // Node.js would close the connection without a reason. `checkCertificate` refuses it with one.
      rejectUnauthorized: false,
      ALPNProtocols: [ALPN],
      ...contextOptions(tls),
    });
    allowPartialChains(server);
    server.once('secureConnection', resolve);
    server.once('tlsClientError', reject);
    raw.once('close', () => reject(new Error('connection closed')));
    server.emit('connection', raw);
  });
}

/** Error codes of certificate checks in Node.js. Those of OpenSSL all have the same prefix. */
const CERTIFICATE_CODES =
  /^(?:ERR_SSL_|ERR_TLS_|CERT_|UNABLE_TO_|DEPTH_ZERO_|SELF_SIGNED_|INVALID_CA|HOSTNAME_MISMATCH|EPROTO)/;

const NO_TLS = 'it does not speak TLS; set tls.rpc alike on all agents';

/** Describes a failed TLS handshake without OpenSSL's details; `undefined` for any other error. */
export function tlsReason(error: unknown): string | undefined {
  const code = typeof error === 'object' && error !== null && 'code' in error ? String(error.code) : '';
  if (!CERTIFICATE_CODES.test(code)) return undefined;
  const reason = /:SSL routines:[^:]*:([^:]+):/.exec(errorMessage(error))?.[1] ?? errorMessage(error);
  if (/wrong version number|packet length too long/.test(reason)) return NO_TLS;
  if (reason === 'http request') return HTTP_ON_RPC;
  // The alert comes from the listener, and the other reason is its own.
  if (reason.endsWith('alert no application protocol')) return RPC_ON_HTTP;
  if (reason === 'no application protocol') return HTTP_ON_RPC;
  const isMismatch = /protocol version|unsupported protocol|no shared cipher|handshake failure/.test(reason);
  return `TLS failed: ${reason}${isMismatch ? '; compare tls_min_version and tls_cipher_suites of both agents' : ''}`;
}
