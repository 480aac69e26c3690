import { EVICTION_REFUSAL } from '@steppe/domain/internal';
import { certificateKey, isEvicted } from '@steppe/region/internal';
import type { RpcPeerIdentity } from '@steppe/rpc';
import type { Phase, Startable } from '@steppe/runtime';
import type { StateStore } from '@steppe/state';
import { NODE_EVICTIONS } from '@steppe/state/internal';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';

/** Refuses the connections of evicted machines, and closes their open ones when an eviction reaches this server. */
export class EvictionGuard implements Startable {
  readonly name = 'eviction-guard';
  readonly phase: Phase = 'storage';
  readonly #state: StateStore;
  readonly #open = new Map<Socket, { readonly nodeId: string; readonly key: string }>();
  readonly #keys = new WeakMap<RpcPeerIdentity, string>();
  #unlisten: (() => void) | undefined;

  constructor({ state }: { readonly state: StateStore }) {
    this.#state = state;
  }

  async start(): Promise<void> {
    this.#unlisten = this.#state.onDidCommit((commit) => {
      const snapshot = this.#state.snapshot();
      if (commit !== undefined && snapshot.tableIndex(NODE_EVICTIONS) < commit.index) return;
      for (const [socket, { nodeId, key }] of this.#open) if (isEvicted(snapshot, nodeId, key)) socket.destroy();
    });
  }

  async stop(): Promise<void> {
    this.#unlisten?.();
  }

  /** For the RPC handshake. @returns why the peer is refused */
  readonly checkPeer = (peer: RpcPeerIdentity, socket: Socket): string | undefined => {
    if (peer.role === 'server') return undefined;
    const key = presentedKey(socket);
    this.#keys.set(peer, key);
    return this.#admit(socket, peer.id, key) ? undefined : EVICTION_REFUSAL;
  };

  readonly checkHttpsClient = (socket: TLSSocket): void => {
    if (!this.#admit(socket, '', presentedKey(socket))) socket.destroy();
  };

  /** The key of a client agent's certificate; empty without TLS. */
  keyOf(peer: RpcPeerIdentity): string {
    return this.#keys.get(peer) ?? '';
  }

  #admit(socket: Socket, nodeId: string, key: string): boolean {
    if (socket.destroyed || isEvicted(this.#state.snapshot(), nodeId, key)) return false;
    this.#open.set(socket, { nodeId, key });
    socket.once('close', () => this.#open.delete(socket));
    return true;
  }
}

function presentedKey(socket: Socket): string {
  const raw = socket instanceof TLSSocket && !socket.destroyed ? socket.getPeerCertificate().raw : undefined;
  return raw === undefined ? '' : certificateKey(raw);
}
