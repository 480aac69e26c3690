import type { ClientRuntime } from '@steppe/client';
import type { UploadLink } from '@steppe/client/internal';
import type { RpcClient } from '@steppe/rpc';
import { UploadRead } from '../rpc/upload-methods.js';

/** Reads uploads from servers by RPC. @param client - a function, because the client depends on the hook that uses this link */
export const rpcUploadLink = (rpc: RpcClient, client: () => ClientRuntime): UploadLink => ({
  servers: () => client().servers(),
  read(server, query, signal) {
    const { nodeId, nodeSecret } = client();
    return rpc.stream(server, UploadRead, { nodeId, secretId: nodeSecret.reveal(), ...query }, { signal });
  },
});
