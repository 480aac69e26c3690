import type { IncomingMessage, ServerResponse } from 'node:http';

/** Port: the HTTP API of the region for the tasks of this node, provided by the application. */
export interface TaskApi {
  /**
   * Serves a GET request, as any agent would. Rejects with system errors, or when the signal aborts.
   * @param url - path and query
   * @param options - `token`: of the requesting task
   */
  get(
    url: string,
    options: { readonly token: string | undefined; readonly signal: AbortSignal },
  ): Promise<TaskApiReply>;
  /**
   * Calls `listener` when a restore has invalidated the indexes of earlier replies. Returns a function that removes it.
   */
  onDidRestore(listener: () => void): () => void;
  /** Serves any request that arrives on a task's socket. Each one needs a token. */
  handle(request: IncomingMessage, response: ServerResponse): void;
}

export interface TaskApiReply {
  readonly status: number;
  /** Index for the next blocking query; 0 if there is none. */
  readonly index: number;
  readonly body: string;
  /** Whether the server says that ACLs have removed entries from the result. */
  readonly isFiltered?: boolean;
}

/** Port: the HTTP API of the node's Consul agent. */
export interface ConsulApi extends Pick<TaskApi, 'get'> {
  /** The agent's own token, which tasks may use if the configuration allows it; `undefined` without one. */
  readonly token: string | undefined;
  /** Returns the resources that a token may not read; `undefined` if Consul has no ACLs, or does not tell. */
  findDenied(
    resources: readonly ConsulResource[],
    options: { readonly token: string | undefined; readonly signal: AbortSignal },
  ): Promise<readonly ConsulResource[] | undefined>;
}

interface ConsulResource {
  readonly kind: 'key' | 'node' | 'service';
  readonly name: string;
}
