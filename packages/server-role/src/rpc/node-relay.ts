import {
  rpcEndpoint,
  type ReverseSessions,
  type RpcClient,
  type RpcContribution,
  type RpcEndpoint,
  type RpcMethod,
} from '@steppe/rpc';
import type { NodeConnections } from './node-connections.js';

export interface NodeRelayDeps {
  readonly sessions: ReverseSessions;
  readonly connections: NodeConnections;
  readonly rpc: RpcClient;
}

interface CallOptions {
  readonly signal?: AbortSignal;
  readonly timeoutMs: number;
}

export type RelayOf<Method> =
  Method extends RpcMethod<infer Request extends { readonly nodeId: string }, infer Reply>
    ? NodeRelay<Request, Reply>
    : never;

/** Sends the calls of one method to a node, through the server that it is connected to. */
export class NodeRelay<Request extends { readonly nodeId: string }, Reply> implements RpcContribution {
  readonly endpoints: readonly RpcEndpoint[];
  readonly #method: RpcMethod<Request, Reply>;
  readonly #deps: NodeRelayDeps;

  /** @param defaultTimeoutMs - for a relayed call without a deadline */
  constructor(method: RpcMethod<Request, Reply>, defaultTimeoutMs: number, deps: NodeRelayDeps) {
    this.#method = method;
    this.#deps = deps;
    this.endpoints = [
      rpcEndpoint(method, (request, { signal, timeoutMs = defaultTimeoutMs }) =>
        this.#sendDirectly(request, { signal, timeoutMs }),
      ),
    ];
  }

  async send(request: Request, options: CallOptions): Promise<Reply> {
    const { connections, rpc } = this.#deps;
    const server = await connections.waitFor(request.nodeId);
    return server === undefined
      ? this.#sendDirectly(request, options)
      : rpc.call(server, this.#method, request, options);
  }

  async #sendDirectly(request: Request, options: CallOptions): Promise<Reply> {
    const session = this.#deps.sessions.get(request.nodeId);
    if (session === undefined) throw new Error('it is not connected to a server');
    return session.call(this.#method, request, options);
  }
}
