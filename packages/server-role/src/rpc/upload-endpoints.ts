import { UploadRead } from '@steppe/agent-core/internal';
import { UPLOAD_DIGEST } from '@steppe/domain/internal';
import { count, fields, request } from '@steppe/domain/schema/internal';
import { authorizeUploadRead, type UploadContent, type UploadReplica } from '@steppe/region/internal';
import { defineRpcMethod, defineRpcStream, rpcEndpoint, rpcStreamEndpoint, type RpcContribution } from '@steppe/rpc';
import type { Clock } from '@steppe/runtime';
import { awaitIndex } from '@steppe/scheduler/internal';
import type { StateStore } from '@steppe/state';
import { Secret } from '@steppe/values';
import * as v from 'valibot';

const STATE_TIMEOUT_MS = 5_000;
const callers = ['server'] as const;
const schema = request(fields({ digest: v.pipe(v.string(), v.regex(UPLOAD_DIGEST)), size: count }));

export const UploadCopy = defineRpcStream<UploadContent>('Upload.Copy', { callers, schema, items: 'bytes' });
export const UploadReplicate = defineRpcMethod<UploadContent, null>('Upload.Replicate', { callers, schema });
export const UploadListMissing = defineRpcMethod<null, readonly string[]>('Upload.ListMissing', { callers });

interface UploadEndpointsDeps {
  readonly replica: UploadReplica;
  readonly state: StateStore;
  readonly clock: Clock;
}

/** The RPCs with which nodes and other servers get uploads. */
export const uploadEndpoints = ({ replica, state, clock }: UploadEndpointsDeps): RpcContribution => ({
  endpoints: [
    rpcStreamEndpoint(UploadRead, async function* (query, { signal }) {
      await awaitIndex(query.minIndex, () => state.index, { timeoutMs: STATE_TIMEOUT_MS, signal, clock });
      const node = { id: query.nodeId, secret: new Secret(query.secretId) };
      yield* replica.read(authorizeUploadRead(state.snapshot(), node, query), signal);
    }),
    rpcStreamEndpoint(UploadCopy, (content) => replica.readOwn(content)),
    rpcEndpoint(UploadReplicate, (content) => replica.replicate(content).then(() => null)),
    rpcEndpoint(UploadListMissing, () => replica.listMissing()),
  ],
});
