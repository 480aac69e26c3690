import { CsiClaimVolume } from '@steppe/agent-core/internal';
import type { CsiAttachments } from '@steppe/region/internal';
import { rpcEndpoint, type RpcEndpoint } from '@steppe/rpc';
import { credentials, type OnLeader } from './drain-endpoints.js';

export const csiClaimEndpoint = (attachments: CsiAttachments, onLeader: OnLeader): RpcEndpoint =>
  rpcEndpoint(
    CsiClaimVolume,
    onLeader(CsiClaimVolume, (request, { signal }) => attachments.claim(credentials(request), { ...request, signal })),
  );
