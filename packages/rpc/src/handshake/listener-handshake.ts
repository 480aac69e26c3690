import { isLocalPeer } from '@steppe/runtime/internal';
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { checkCertificate } from './peer-certificate.js';
import { transcriptOf } from './challenge.js';
import { checkAuthentication, peerOf } from './dialler-handshake.js';
import { HandshakeChannel } from './handshake-channel.js';
import { decodeHello, encodeHello, objectOrEmpty, type Direction, type Hello } from './hello.js';
import { challengeDialler } from './key-exchange.js';
import { checkNode, type NodeKeys } from './node-proof.js';
import type { RpcIdentity, RpcPeerIdentity } from './peer-identity.js';
import { quote, Refusal } from './refusal.js';
import type { ConnectionSecurity } from './security.js';

const NO_CREDENTIALS =
  'and this agent has neither TLS nor a cluster key; servers need server.encrypt, or insecure = true to accept everybody';

export interface ListenerHandshake {
  readonly self: RpcIdentity;
  readonly security: ConnectionSecurity;
  /** If these keys are absent, no node can prove its identity, so there are no reverse sessions. */
  readonly nodeKeys?: NodeKeys | undefined;
  readonly checkPeer?: ((peer: RpcPeerIdentity, socket: Socket) => string | undefined) | undefined;
  /** Whether to offer standby for reverse links. */
  readonly canStandBy?: boolean;
}

export interface AcceptedPeer {
  readonly peer: RpcPeerIdentity;
  readonly direction: Direction;
  readonly hasClientKey: boolean;
  readonly isOnStandby: boolean;
}

/**
 * The listener's part of the handshake, see `greetListener`.
 * @throws Refusal after telling the peer, PeerRefusedUs, ConnectionEnded, errors of the socket
 */
export async function greetDialler(socket: Socket, handshake: ListenerHandshake): Promise<AcceptedPeer> {
  const channel = new HandshakeChannel(socket);
  try {
    const accepted = await greet(channel, socket, handshake);
    channel.write({ accepted: true });
    await channel.waitUntilFlushed();
    return accepted;
  } catch (error) {
    if (error instanceof Refusal) channel.refuse(error);
    throw error;
  }
}

async function greet(
  channel: HandshakeChannel,
  socket: Socket,
  { self, security, nodeKeys, checkPeer, canStandBy }: ListenerHandshake,
): Promise<AcceptedPeer> {
  const { tls, keys, insecure, hasOnlyOwnKey } = security;
  await channel.readPreface();
  const theirs = await channel.read();
  const hello = decodeHello(theirs.value);
  const { identity, direction, hasClientKey } = hello;
  if (tls !== undefined) checkCertificate(socket as TLSSocket, identity, tls);
  const authentication = hasOnlyOwnKey && hello.authentication === 'none' ? 'none' : security.authentication;
  if (authentication === 'none' && !insecure) {
    if (!isLocalPeer(socket)) throw new Refusal('remote', `it is on another machine, ${NO_CREDENTIALS}`);
    if (hasOnlyOwnKey && identity.role !== 'client') throw new Refusal('role', `it is a server, ${NO_CREDENTIALS}`);
  }
  const ours = encodeHello({ identity: self, direction, authentication, hasClientKey: false, canStandBy });
  channel.writeBytes(ours);
  checkAuthentication(hello, authentication);
  checkIdentity(hello, self);
  const transcript = transcriptOf(theirs.bytes, ours);
  if (authentication === 'cluster-key') await challengeDialler(channel, hello, keys, transcript);
  const peer = peerOf(hello, socket);
  const refusal = checkPeer?.(peer, socket);
  if (refusal !== undefined) throw new Refusal('node', refusal);
  if (direction === 'reverse') {
    const { node } = objectOrEmpty((await channel.read()).value);
    const gone = new AbortController();
    const onClose = (): void => gone.abort();
    socket.once('close', onClose);
    const proof = Buffer.from(typeof node === 'string' ? node : '', 'base64');
    await checkNode(nodeKeys, { nodeId: identity.id, proof, transcript }, gone.signal);
    socket.off('close', onClose);
  }
  const isOnStandby = direction === 'reverse' && canStandBy === true && hello.canStandBy === true;
  return { peer, direction, hasClientKey, isOnStandby };
}

/** Servers of all regions may connect, but clients must belong to the region of the server. */
function checkIdentity({ identity, direction }: Hello, self: RpcIdentity): void {
  if (identity.role === 'client' && identity.region !== self.region) {
    throw new Refusal('region', `it is a client of region ${quote(identity.region)}, not ${quote(self.region)}`);
  }
  if (direction === 'forward') return;
  if (identity.role !== 'client') throw new Refusal('role', 'only clients may open a reverse session');
  if (identity.id === '') throw new Refusal('protocol', 'it opened a reverse session without naming a node');
}
