import type { TokenResolver } from '@steppe/acl';
import { apiError, type TargetResolver } from '@steppe/http';
import { sharedAuthItems, type SharedAuthItem, type StateReads } from '@steppe/region/internal';
import { defineRpcStream, rpcStreamEndpoint, type RpcClient, type RpcEndpoint } from '@steppe/rpc';
import type { StateStore } from '@steppe/state';
import { AUTH_METHODS, BINDING_RULES } from '@steppe/state/internal';
import { Secret } from '@steppe/values';
import type { RegionReadsOptions } from './region-reads.js';

/** Streams the auth methods and their binding rules, including the secrets that the HTTP API never shows. */
const AclShareAuthMethods = defineRpcStream<{ readonly secretId: string; readonly after: number }, SharedAuthItem>(
  'ACL.ShareAuthMethods',
  { callers: ['server'] },
);

interface EndpointDeps {
  readonly resolver: TokenResolver;
  readonly reads: StateReads;
  readonly state: Pick<StateStore, 'catchUp'>;
}

interface ListingDeps {
  readonly targets: Pick<TargetResolver, 'resolve'>;
  readonly rpc: Pick<RpcClient, 'stream'>;
}

const WAIT_MS = 300_000;

/** Serves the servers of other regions, if they have a management token. */
export const authMethodsEndpoint = ({ resolver, reads, state }: EndpointDeps): RpcEndpoint =>
  rpcStreamEndpoint(AclShareAuthMethods, async function* ({ secretId, after }, { signal }) {
    const token = secretId === '' ? undefined : new Secret(secretId);
    const requireManagement = async (): Promise<void> => {
      const { acl } = await resolver.resolve(token);
      if (!acl.isManagement()) throw apiError('PERMISSION_DENIED');
    };
    await requireManagement();
    // A follower that lags would bring back rules that were deleted.
    await state.catchUp();
    const options = { token, stale: false, signal, index: after, waitMs: WAIT_MS };
    const { index, value } = await reads.readRows([{ table: AUTH_METHODS }, { table: BINDING_RULES }], options);
    // The token may have been deleted in the meantime.
    await requireManagement();
    yield* sharedAuthItems(value, index);
  });

/** Reads the auth methods from a server of the authoritative region. */
export const authMethodListing = ({ region, token }: RegionReadsOptions, { targets, rpc }: ListingDeps) =>
  async function* (after: number, signal: AbortSignal): AsyncGenerator<SharedAuthItem> {
    const server = await targets.resolve({ serverId: '', nodeId: '', region, unnamed: 'leader' });
    if (server.kind !== 'server') throw apiError('REGION_UNKNOWN');
    const request = { secretId: token().reveal(), after };
    yield* rpc.stream(server.address, AclShareAuthMethods, request, { region, signal, timeoutMs: 2 * WAIT_MS });
  };
