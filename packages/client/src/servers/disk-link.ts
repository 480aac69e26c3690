import type { NodeCredentials } from '@steppe/domain';
import type { DiskDemand, DiskQuery, Predecessor, PredecessorsQuery } from '@steppe/domain/internal';
import { clientError } from '../errors.js';
import { isUnsent } from './server-failure.js';
import type { ServerCallOptions } from './server-link.js';

type Demands = Readonly<Record<string, DiskDemand>>;

/** Port: the RPCs with which allocations wait for their predecessors and fetch their disks. */
export interface DiskLink {
  /** Returns the predecessors of an allocation, newest first, once none of them runs or after `maxWaitMs`. */
  predecessors(
    server: string,
    node: NodeCredentials,
    query: PredecessorsQuery,
    options: ServerCallOptions,
  ): Promise<readonly Predecessor[]>;
  /** Streams the ephemeral disk of a predecessor from its node. Rejects with HANDOVER_REFUSED if that cannot succeed. */
  read(server: string, node: NodeCredentials, query: DiskQuery, options: ServerCallOptions): AsyncIterable<Uint8Array>;
  /** Returns those of the node's ended allocations that a replacement still needs. */
  demands(server: string, node: NodeCredentials, ids: readonly string[], options: ServerCallOptions): Promise<Demands>;
}

/** The calls of {@link DiskLink}, each to a server that can answer it. */
export interface DiskServers {
  predecessors(query: PredecessorsQuery, signal: AbortSignal): Promise<readonly Predecessor[]>;
  read(query: DiskQuery, signal: AbortSignal): AsyncIterable<Uint8Array>;
  demands(ids: readonly string[], signal: AbortSignal): Promise<Demands>;
}

/** Tries the servers in turn. Their order stays the same, since most failures are those of another node. */
export function diskServers(link: DiskLink, node: NodeCredentials, servers: () => readonly string[]): DiskServers {
  async function onAny<Reply>(call: (server: string) => Promise<Reply>): Promise<Reply> {
    let failure: unknown = clientError({ code: 'CLIENT_SERVERS_UNKNOWN' }, 'no servers');
    for (const server of servers()) {
      try {
        return await call(server);
      } catch (error) {
        if (!isUnsent(error)) throw error;
        failure = error;
      }
    }
    throw failure;
  }
  return {
    predecessors: (query, signal) => onAny((server) => link.predecessors(server, node, query, { signal })),
    demands: (ids, signal) => onAny((server) => link.demands(server, node, ids, { signal })),
    async *read(query, signal) {
      const { chunks, first } = await onAny(async (server) => {
        const opened = link.read(server, node, query, { signal })[Symbol.asyncIterator]();
        return { chunks: opened, first: await opened.next() };
      });
      try {
        for (let next = first; next.done !== true; next = await chunks.next()) yield next.value;
      } finally {
        await chunks.return?.();
      }
    },
  };
}

export const suspended = (): Error => new Error('the node waits for the state of its region to be restored');

/** Fails calls and discards their responses while the servers do not have the state of the node's region. */
export function unlessSuspended(servers: DiskServers, isSuspended: () => boolean): DiskServers {
  async function guarded<Reply>(call: () => Promise<Reply>): Promise<Reply> {
    const reply = isSuspended() ? undefined : await call();
    if (reply === undefined || isSuspended()) throw suspended();
    return reply;
  }
  return {
    predecessors: (query, signal) => guarded(() => servers.predecessors(query, signal)),
    demands: (ids, signal) => guarded(() => servers.demands(ids, signal)),
    async *read(query, signal) {
      if (isSuspended()) throw suspended();
      yield* servers.read(query, signal);
    },
  };
}
