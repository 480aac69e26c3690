import { errorMessage } from '@steppe/values';
import { joinHostPort } from '@steppe/values/internal';
import { gossipError, type GossipError } from '../errors.js';
import type { GossipAddress } from './transport.js';

/** Descriptions of socket errors, as in agents written in Go. */
const GO_MESSAGES: ReadonlyMap<string, string> = new Map([
  ['ECONNREFUSED', 'connect: connection refused'],
  ['EHOSTUNREACH', 'connect: no route to host'],
  ['ENETUNREACH', 'connect: network is unreachable'],
  ['EADDRNOTAVAIL', 'connect: cannot assign requested address'],
  ['ETIMEDOUT', 'connect: connection timed out'],
  ['ECONNRESET', 'connection reset by peer'],
  ['EPIPE', 'write: broken pipe'],
]);

function reasonOf(cause: unknown): string {
  const { code } = cause as { readonly code?: string };
  return (code === undefined ? undefined : GO_MESSAGES.get(code)) ?? errorMessage(cause);
}

/** The error for an address that cannot be bound. The message is the same as in Nomad. */
export function listenFailure(protocol: 'tcp' | 'udp', at: GossipAddress, cause: unknown): GossipError {
  const address = joinHostPort(at.host, at.port);
  const inUse = (cause as NodeJS.ErrnoException).code === 'EADDRINUSE';
  const reason = inUse ? 'bind: address already in use' : errorMessage(cause);
  return gossipError({ code: 'GOSSIP_LISTEN_FAILED', address }, `listen ${protocol} ${address}: ${reason}`, cause);
}

/** The error for an unreachable peer: `dial tcp <address>: connect: connection refused`. */
export function dialFailure(to: GossipAddress, cause: unknown): GossipError {
  const address = joinHostPort(to.host, to.port);
  return gossipError({ code: 'GOSSIP_DIAL_FAILED', address }, `dial tcp ${address}: ${reasonOf(cause)}`, cause);
}

/** The error for an aborted stream: `tcp <address>: connection reset by peer`. */
export function streamFailure(remote: GossipAddress, cause: unknown): GossipError {
  const address = joinHostPort(remote.host, remote.port);
  return gossipError({ code: 'GOSSIP_STREAM_FAILED', address }, `tcp ${address}: ${reasonOf(cause)}`, cause);
}
