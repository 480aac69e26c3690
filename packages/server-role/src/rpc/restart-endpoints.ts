import { AllocAcquireRestartSlot, AllocReleaseRestartSlot, AllocRenewRestartSlot } from '@steppe/agent-core/internal';
import type { RestartSlots } from '@steppe/region/internal';
import { rpcEndpoint, type RpcEndpoint } from '@steppe/rpc';
import { credentials, type OnLeader } from './drain-endpoints.js';

/** Endpoints for the rolling restarts of allocations. */
export const restartEndpoints = (slots: RestartSlots, onLeader: OnLeader): readonly RpcEndpoint[] => [
  rpcEndpoint(
    AllocAcquireRestartSlot,
    onLeader(AllocAcquireRestartSlot, (request) => slots.acquire(credentials(request), request.allocId)),
  ),
  rpcEndpoint(
    AllocRenewRestartSlot,
    onLeader(AllocRenewRestartSlot, async (request) => {
      slots.renew(credentials(request), request.allocId);
      return null;
    }),
  ),
  rpcEndpoint(
    AllocReleaseRestartSlot,
    onLeader(AllocReleaseRestartSlot, async (request) => {
      await slots.release(credentials(request), request.allocId);
      return null;
    }),
  ),
];
