import type { ClientRuntime } from '@steppe/client';
import type { IngressLink } from '@steppe/client/internal';
import { APPLIED_INDEX_SOCKET, MAX_INGRESS_WAIT_MS } from '@steppe/domain/internal';
import { rpcEndpoint, type RpcClient, type RpcContribution } from '@steppe/rpc';
import type { Clock } from '@steppe/runtime';
import { httpRequest } from '@steppe/runtime/http/internal';
import { isSteppeError } from '@steppe/values';
import { AllocAwaitIngress, IngressGetAppliedIndex, unlessUnknown } from '../rpc/ingress-methods.js';

const LIMITS = { timeoutMs: 5_000, maxBytes: 64 };

/** The node's own limit ends the call first, because a timeout would count against the server. */
const timeoutMs = 2 * MAX_INGRESS_WAIT_MS;

export const rpcIngressLink =
  (rpc: Pick<RpcClient, 'call'>): IngressLink =>
  (server, { id, secret }, query, signal) =>
    unlessUnknown(
      rpc.call(server, AllocAwaitIngress, { nodeId: id, secretId: secret.reveal(), ...query }, { signal, timeoutMs }),
    );

/** Passes the question of a server on to the controller of an ingress on this node. */
export const ingressEndpoints = (client: () => Pick<ClientRuntime, 'files'>, clock: Clock): RpcContribution => ({
  endpoints: [
    rpcEndpoint(IngressGetAppliedIndex, async ({ allocId }, { signal }) => {
      try {
        const { body } = await client()
          .files(allocId)
          .withSocket(`controller/${APPLIED_INDEX_SOCKET}`, (socketPath) =>
            httpRequest({ socketPath, path: '/', agent: false }, { ...LIMITS, clock, signals: [signal] }),
          );
        return Number(String(body));
      } catch (error) {
        // A controller that has crashed leaves its socket behind, so it is still waited for.
        if (isSteppeError(error, 'CLIENT_FILE_NOT_FOUND')) return null;
        throw error;
      }
    }),
  ],
});
