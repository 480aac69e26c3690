import { expiredOn } from '@steppe/runtime/tls/internal';
import { ConnectionEnded, PeerRefusedUs } from '../handshake/handshake-channel.js';
import { Refusal, RPC_ON_HTTP } from '../handshake/refusal.js';
import type { RpcTls } from '../handshake/security.js';
import { tlsReason } from '../handshake/tls.js';

/** The other default ports of an agent. */
const OTHER_PORTS: Readonly<Record<string, string>> = { '4646': 'the HTTP API', '4648': 'gossip', '4649': 'etcd' };

/** What to change after a failed dial, to be appended to its reason; empty if the reason says it all. */
export function dialAdvice(address: string, error: unknown, tls: RpcTls | undefined, nowMs: number): string {
  if (error instanceof PeerRefusedUs) return ownCertificate(error, tls, nowMs);
  const reason = error instanceof Refusal ? error.message : tlsReason(error);
  // The peer has proved to be an RPC port, or its port is named as the cause.
  if (reason === RPC_ON_HTTP || (error instanceof Refusal && error.reason !== 'protocol')) return '';
  const port = address.slice(address.lastIndexOf(':') + 1);
  const other = OTHER_PORTS[port];
  if (other !== undefined) return ` (${port} is the default port of ${other}; that of RPC is 4647)`;
  const isReset = (error as NodeJS.ErrnoException).code === 'ECONNRESET';
  // A TLS listener drops a plain connection without an answer.
  if ((error instanceof ConnectionEnded || isReset) && tls === undefined) {
    return ' (does it require tls.rpc? Then this agent needs a tls block too)';
  }
  return '';
}

/** Names the file that the peer has objected to. */
function ownCertificate({ message }: PeerRefusedUs, tls: RpcTls | undefined, nowMs: number): string {
  if (tls?.certFile === undefined || !/^TLS failed|^the certificate/.test(message)) return '';
  // Servers of earlier releases send only a code.
  const date = message.includes('expired on') ? undefined : expiredOn(tls.cert, nowMs);
  return `; tls.cert_file is ${tls.certFile}${date === undefined ? '' : `, which expired on ${date}`}`;
}
