import { CsiCallNode } from '@steppe/agent-core/internal';
import { CSI_CALL_TIMEOUT_MS, type CsiCall, type CsiResult } from '@steppe/domain/csi/internal';
import { rpcEndpoint, type ReverseSessions, type RpcClient, type RpcContribution, type RpcEndpoint } from '@steppe/rpc';
import type { NodeConnections } from './node-connections.js';

export interface CsiRelayDeps {
  readonly sessions: ReverseSessions;
  readonly connections: NodeConnections;
  readonly rpc: RpcClient;
}

interface CallOptions {
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
}

/** Sends calls for CSI plugins to a node, through the server that it is connected to. */
export class CsiRelay implements RpcContribution {
  readonly endpoints: readonly RpcEndpoint[] = [
    rpcEndpoint(CsiCallNode, ({ nodeId, call }, { signal, timeoutMs = CSI_CALL_TIMEOUT_MS }) =>
      this.#sendDirectly(nodeId, call, { signal, timeoutMs }),
    ),
  ];
  readonly #deps: CsiRelayDeps;

  constructor(deps: CsiRelayDeps) {
    this.#deps = deps;
  }

  async send(nodeId: string, call: CsiCall, options: CallOptions): Promise<CsiResult> {
    const { connections, rpc } = this.#deps;
    const server = await connections.waitFor(nodeId);
    return server === undefined
      ? this.#sendDirectly(nodeId, call, options)
      : rpc.call(server, CsiCallNode, { nodeId, call }, options);
  }

  async #sendDirectly(nodeId: string, call: CsiCall, options: CallOptions): Promise<CsiResult> {
    const session = this.#deps.sessions.get(nodeId);
    if (session === undefined) throw new Error('it is not connected to a server');
    return session.call(CsiCallNode, { nodeId, call }, options);
  }
}
