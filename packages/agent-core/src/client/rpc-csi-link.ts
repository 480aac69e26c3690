import type { CsiLink, CsiService } from '@steppe/client/internal';
import { rpcEndpoint, type RpcClient, type RpcContribution } from '@steppe/rpc';
import { CsiCallNode, CsiClaimVolume } from '../rpc/csi-methods.js';

/** Covers a server's wait for a leader, and the leader's for the attachment. */
const CLAIM_TIMEOUT_MS = 30_000;

export const rpcCsiLink = (rpc: RpcClient): CsiLink => ({
  claim(server, { id, secret }, query, signal) {
    const request = { nodeId: id, secretId: secret.reveal(), ...query };
    return rpc.call(server, CsiClaimVolume, request, { signal, timeoutMs: CLAIM_TIMEOUT_MS });
  },
});

/** Serves the calls of servers to the node's plugins. */
export const csiEndpoints = (csi: CsiService | undefined): RpcContribution => ({
  endpoints: csi === undefined ? [] : [rpcEndpoint(CsiCallNode, ({ call }, { signal }) => csi.call(call, signal))],
});
