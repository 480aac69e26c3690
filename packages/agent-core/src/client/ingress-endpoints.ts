import type { ClientRuntime } from '@steppe/client';
import { APPLIED_INDEX_SOCKET } from '@steppe/domain/internal';
import { rpcEndpoint, type RpcContribution } from '@steppe/rpc';
import type { Clock } from '@steppe/runtime';
import { httpRequest } from '@steppe/runtime/http/internal';
import { isSteppeError } from '@steppe/values';
import { IngressGetAppliedIndex } from '../rpc/ingress-methods.js';

const LIMITS = { timeoutMs: 5_000, maxBytes: 64 };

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
