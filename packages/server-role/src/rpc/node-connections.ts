import { StatusHasNodeConnection } from '@steppe/agent-core/internal';
import type { ReverseSessions, RpcClient } from '@steppe/rpc';
import { sleep, type Clock, type Logger } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { ServerPeers } from '../cluster/server-peers.js';

export interface NodeConnectionsDeps {
  readonly region: string;
  /** Connections of client nodes to this server. */
  readonly sessions: ReverseSessions;
  readonly peers: ServerPeers;
  readonly rpc: RpcClient;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Keeps an unresponsive server from delaying the request. */
const QUERY_TIMEOUT_MS = 2_000;
/** Outlasts the first delays after which a client dials again. */
const RECONNECT_MS = 10_000;
const POLL_MS = 100;

/** Finds the server of the region that a client node is connected to. */
export class NodeConnections {
  readonly #deps: NodeConnectionsDeps;
  /** The nodes that may be reconnecting, until a time on the monotonic clock. */
  #expected = { nodeIds: new Set<string>(), untilMs: 0 };

  constructor(deps: NodeConnectionsDeps) {
    this.#deps = deps;
  }

  /** Whether the node is connected to this server. */
  isConnected(nodeId: string): boolean {
    return this.#deps.sessions.get(nodeId) !== undefined;
  }

  /** When the node connected to this server, Unix milliseconds; `undefined` if it is not connected. */
  establishedMs(nodeId: string): number | undefined {
    return this.#deps.sessions.get(nodeId)?.establishedMs;
  }

  /** Runs `close`, which says whether it has closed connections. If so, `waitFor` gives the nodes time to return. */
  async expectReconnects(close: () => Promise<boolean>): Promise<void> {
    const { sessions, clock } = this.#deps;
    const before = this.#expected;
    const nodeIds = new Set([...before.nodeIds].filter((id) => this.isReconnecting(id)));
    for (const { peer } of sessions.list()) nodeIds.add(peer.id);
    this.#expected = { nodeIds, untilMs: clock.monotonic() + RECONNECT_MS };
    this.#expected = (await close()) ? { nodeIds, untilMs: clock.monotonic() + RECONNECT_MS } : before;
  }

  /** Whether this server has just closed the node's connection, and expects a new one. */
  isReconnecting(nodeId: string): boolean {
    const { nodeIds, untilMs } = this.#expected;
    return nodeIds.has(nodeId) && this.#deps.clock.monotonic() < untilMs && !this.isConnected(nodeId);
  }

  /** Like `find`, but waits for a reconnecting node. Also returns `undefined` once it is connected to this server. */
  async waitFor(nodeId: string): Promise<string | undefined> {
    while (!this.isConnected(nodeId)) {
      const { address, isReconnecting } = await this.#queryPeers(nodeId);
      if (address !== undefined || !(isReconnecting || this.isReconnecting(nodeId))) return address;
      await sleep(this.#deps.clock, POLL_MS);
    }
    return undefined;
  }

  /** Queries all other servers. @returns RPC address of the server with the newest connection */
  async find(nodeId: string): Promise<string | undefined> {
    return (await this.#queryPeers(nodeId)).address;
  }

  async #queryPeers(
    nodeId: string,
  ): Promise<{ readonly address: string | undefined; readonly isReconnecting: boolean }> {
    const { region, peers, rpc, logger } = this.#deps;
    let isReconnecting = false;
    const responses = await Promise.all(
      peers.alive(region).map(async ({ peerAddress }) => {
        try {
          const { establishedMs, isReconnecting: isExpected = false } = await rpc.call(
            peerAddress,
            StatusHasNodeConnection,
            { nodeId },
            { timeoutMs: QUERY_TIMEOUT_MS },
          );
          isReconnecting ||= isExpected;
          return establishedMs === null ? undefined : { peerAddress, establishedMs };
        } catch (error) {
          logger.debug('failed to query server for node connection', {
            server: peerAddress,
            error: errorMessage(error),
          });
          return undefined;
        }
      }),
    );
    const connected = responses.filter((response) => response !== undefined);
    const address = connected.toSorted((a, b) => b.establishedMs - a.establishedMs)[0]?.peerAddress;
    return { address, isReconnecting };
  }
}
