import type { Secret } from '@steppe/values';
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { checkCertificate, checkTrusted } from './peer-certificate.js';
import { transcriptOf } from './challenge.js';
import { HandshakeChannel } from './handshake-channel.js';
import { decodeHello, encodeHello, objectOrEmpty, type Direction, type Hello } from './hello.js';
import { answerListener } from './key-exchange.js';
import { nodeKeyOf, proveNode } from './node-proof.js';
import type { RpcAuthentication, RpcIdentity, RpcPeerIdentity } from './peer-identity.js';
import { quote, Refusal } from './refusal.js';
import type { ConnectionSecurity } from './security.js';

const KEY_HINT =
  '; client agents need client.key from `steppe operator gossip keyring client-key`, servers server.encrypt';

export interface DiallerHandshake {
  readonly self: RpcIdentity;
  readonly direction: Direction;
  readonly security: ConnectionSecurity;
  /** Region that the listener must belong to. */
  readonly region: string;
  /** Secret of this agent's node, which proves its identity on a reverse session. */
  readonly nodeSecret?: Secret;
  /** Whether to offer standby, on a reverse link. */
  readonly canStandBy?: boolean | undefined;
}

export interface GreetedListener {
  readonly peer: RpcPeerIdentity;
  readonly isOnStandby: boolean;
}

/**
 * The dialler's part of the handshake: preface and hello; the listener's hello and proofs; the dialler's proofs; the
 * listener's acceptance. The listener proves its identity first, so an unknown listener only learns that someone
 * connected. On a reverse session, the dialler also proves its node id.
 * @throws Refusal, PeerRefusedUs, ConnectionEnded, errors of the socket
 */
export async function greetListener(socket: Socket, handshake: DiallerHandshake): Promise<GreetedListener> {
  const channel = new HandshakeChannel(socket);
  try {
    return await greet(channel, socket, handshake);
  } catch (error) {
    if (error instanceof Refusal) channel.refuse(error);
    throw error;
  }
}

async function greet(
  channel: HandshakeChannel,
  socket: Socket,
  { self, direction, security, region, nodeSecret, canStandBy }: DiallerHandshake,
): Promise<GreetedListener> {
  const { authentication, tls, clientKeys } = security;
  const ours = encodeHello({
    identity: self,
    direction,
    authentication,
    hasClientKey: clientKeys.length > 0,
    canStandBy,
  });
  channel.writePreface();
  // Before the hello: an untrusted listener learns only why it is refused.
  if (tls !== undefined) checkTrusted(socket as TLSSocket);
  channel.writeBytes(ours);
  const theirs = await channel.read();
  const hello = decodeHello(theirs.value);
  checkAuthentication(hello, authentication);
  const { identity } = hello;
  if (identity.role !== 'server') throw new Refusal('role', 'it is not a server');
  if (identity.region !== region)
    throw new Refusal('region', `its region is ${quote(identity.region)}, not ${quote(region)}`);
  if (tls !== undefined) checkCertificate(socket as TLSSocket, identity, tls);
  const transcript = transcriptOf(ours, theirs.bytes);
  if (authentication === 'cluster-key') await answerListener(channel, security, transcript);
  if (direction === 'reverse') {
    const proof = nodeSecret === undefined ? '' : proveNode(nodeKeyOf(nodeSecret), transcript).toString('base64');
    channel.write({ node: proof });
  }
  const { accepted } = objectOrEmpty((await channel.read()).value);
  if (accepted !== true) throw new Refusal('protocol', 'it does not speak this protocol');
  await channel.waitUntilFlushed();
  return { peer: peerOf(hello, socket), isOnStandby: canStandBy === true && hello.canStandBy === true };
}

/** Lists the fields, because `{ ...identity, more }` would create a hidden class for each session. */
export function peerOf({ identity: { role, region, id }, authentication }: Hello, socket: Socket): RpcPeerIdentity {
  return { role, region, id, authentication, remoteAddress: socket.remoteAddress ?? '' };
}

/** Both sides must use the same type of authentication, which prevents downgrade attacks. */
export function checkAuthentication(hello: Hello, authentication: RpcAuthentication): void {
  if (hello.authentication === authentication) return;
  const hint = authentication === 'none' && hello.authentication === 'cluster-key' ? KEY_HINT : '';
  throw new Refusal(
    'authentication',
    `authentication mismatch: it uses ${hello.authentication}, this agent uses ${authentication}${hint}`,
  );
}
