import type { AllocLink } from '@steppe/client';
import type { NodeCredentials } from '@steppe/domain';
import type { RpcClient } from '@steppe/rpc';
import { AllocAcquireRestartSlot, AllocReleaseRestartSlot, AllocRenewRestartSlot } from '../rpc/restart-methods.js';

/** Short enough to try another server before the lease of a slot ends. */
const timeoutMs = 10_000;

/** Sends a client node's calls about restart slots to servers by RPC. */
export const rpcSlotLink = (rpc: RpcClient): NonNullable<AllocLink['restartSlots']> => ({
  acquire: (server, node, allocId, { signal }) =>
    rpc.call(server, AllocAcquireRestartSlot, requestOf(node, allocId), { signal, timeoutMs }),
  async renew(server, node, allocId, { signal }) {
    await rpc.call(server, AllocRenewRestartSlot, requestOf(node, allocId), { signal, timeoutMs });
  },
  async release(server, node, allocId, { signal }) {
    await rpc.call(server, AllocReleaseRestartSlot, requestOf(node, allocId), { signal, timeoutMs });
  },
});

const requestOf = (
  { id, secret }: NodeCredentials,
  allocId: string,
): { readonly nodeId: string; readonly secretId: string; readonly allocId: string } => ({
  nodeId: id,
  secretId: secret.reveal(),
  allocId,
});
