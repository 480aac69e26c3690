import type { Logger } from '@steppe/runtime';
import type { AcceptedPeer } from '../handshake/listener-handshake.js';

/** Enough to show the problem, without flooding the log of a large region. */
const MAX_WARNINGS = 100;

/** Warns, once per address, about client agents that hold the cluster key and could therefore act as servers. */
export class ClusterKeyClients {
  readonly #logger: Logger;
  readonly #addresses = new Set<string>();

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  check({ peer, direction, hasClientKey }: AcceptedPeer): void {
    // An agent with both roles has the role `client` only on its reverse session.
    if (peer.role !== 'client' || direction !== 'forward') return;
    if (peer.authentication !== 'cluster-key' || hasClientKey) return;
    if (this.#addresses.size >= MAX_WARNINGS || this.#addresses.has(peer.remoteAddress)) return;
    this.#addresses.add(peer.remoteAddress);
    this.#logger.warn(
      'a client agent holds the cluster key, which gives it the rights of a server; replace its server.encrypt with client.key, from `steppe operator gossip keyring client-key`',
      { address: peer.remoteAddress },
    );
  }
}
