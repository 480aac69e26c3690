import type { AllocLink } from '@steppe/client';
import type { NodeCredentials } from '@steppe/domain';
import type { RpcClient } from '@steppe/rpc';
import { AllocGetPredecessors, DiskGetDemands, DiskRead } from '../rpc/disk-methods.js';

/** Timeout of a call, on top of the wait time of its blocking query. */
const RESPONSE_TIMEOUT_MS = 10_000;

/** Sends a client node's calls about ephemeral disks to servers by RPC. */
export const rpcDiskLink = (rpc: RpcClient): NonNullable<AllocLink['disks']> => ({
  async predecessors(server, node, query, { signal }) {
    const options = { signal, timeoutMs: query.maxWaitMs + RESPONSE_TIMEOUT_MS };
    return (await rpc.call(server, AllocGetPredecessors, { ...proof(node), ...query }, options)).predecessors;
  },
  async demands(server, node, ids, { signal }) {
    return (await rpc.call(server, DiskGetDemands, { ...proof(node), ids }, { signal })).demands;
  },
  read: (server, node, query, { signal }) => rpc.stream(server, DiskRead, { ...proof(node), ...query }, { signal }),
});

const proof = ({ id, secret }: NodeCredentials): { readonly nodeId: string; readonly secretId: string } => ({
  nodeId: id,
  secretId: secret.reveal(),
});
