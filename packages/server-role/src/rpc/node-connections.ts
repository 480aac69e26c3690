import { StatusHasNodeConnection } from '@steppe/agent-core/internal';
import type { ReverseSessions, RpcClient } from '@steppe/rpc';
import type { Logger } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { ServerPeers } from '../cluster/server-peers.js';

export interface NodeConnectionsDeps {
  readonly region: string;
  /** Connections of client nodes to this server. */
  readonly sessions: ReverseSessions;
  readonly peers: ServerPeers;
  readonly rpc: RpcClient;
  readonly logger: Logger;
}

/** Keeps an unresponsive server from delaying the request. */
const QUERY_TIMEOUT_MS = 2_000;

/** Finds the server of the region that a client node is connected to. */
export class NodeConnections {
  readonly #deps: NodeConnectionsDeps;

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

  /** Queries all other servers. @returns RPC address of the server with the newest connection */
  async find(nodeId: string): Promise<string | undefined> {
    const { region, peers, rpc, logger } = this.#deps;
    const responses = await Promise.all(
      peers.alive(region).map(async ({ peerAddress }) => {
        try {
          const { establishedMs } = await rpc.call(
            peerAddress,
            StatusHasNodeConnection,
            { nodeId },
            { timeoutMs: QUERY_TIMEOUT_MS },
          );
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
    return connected.toSorted((a, b) => b.establishedMs - a.establishedMs)[0]?.peerAddress;
  }
}
