import type { NodeCredentials } from '@steppe/domain';
import type { SlotReply } from '@steppe/domain/internal';
import type { ServerCaller } from './server-caller.js';
import type { ServerCallOptions } from './server-link.js';

/** Port: the RPCs with which the allocations of a group take turns to restart. All are idempotent. */
export interface SlotLink {
  /** Grants a slot, or queues the allocation. */
  acquire(server: string, node: NodeCredentials, allocId: string, options: ServerCallOptions): Promise<SlotReply>;
  /** Renews the lease of the allocation's slot. */
  renew(server: string, node: NodeCredentials, allocId: string, options: ServerCallOptions): Promise<void>;
  /** Frees the slot of the allocation, or its place in the queue. */
  release(server: string, node: NodeCredentials, allocId: string, options: ServerCallOptions): Promise<void>;
}

/** The calls of {@link SlotLink}, to the node's current server. */
export interface SlotServers {
  acquire(allocId: string, signal: AbortSignal): Promise<SlotReply>;
  renew(allocId: string, signal: AbortSignal): Promise<void>;
  release(allocId: string, signal: AbortSignal): Promise<void>;
}

export const slotServers = (link: SlotLink, node: NodeCredentials, caller: ServerCaller): SlotServers => ({
  acquire: (id, signal) => caller.call((server) => link.acquire(server, node, id, { signal }), { signal }),
  renew: (id, signal) => caller.call((server) => link.renew(server, node, id, { signal }), { signal }),
  release: (id, signal) => caller.call((server) => link.release(server, node, id, { signal }), { signal }),
});
