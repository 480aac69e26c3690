import type {
  AllocationIndexes,
  AllocationsQuery,
  AllocReport,
  AssignedAllocation,
  HeartbeatReply,
  IdentityQuery,
  NodeRegistration,
  NodeVolumes,
  SignedIdentity,
  VolumeReport,
  VolumesQuery,
} from '@steppe/domain';
import type { HeldIdentity, NodeIntroduction } from '@steppe/domain/internal';
import { defineRpcMethod, defineRpcStream } from '@steppe/rpc';
import * as v from 'valibot';
import { nodeId, nodeRegistration } from './node-schema.js';
import { allocReport, volumeReport } from './report-schemas.js';
import { count, fields, list, name, request, truncatedText } from './schema-parts.js';

/** Servers are included because they may also be clients. */
const callers = ['server', 'client'] as const;

/** Far above the number of allocations or volumes of a node. */
const MAX_ITEMS = 65_536;
const MAX_DESCRIPTION_LENGTH = 512;
const MAX_JWT_LENGTH = 16_384;

/** Earlier releases do not send `resolvesTokenReferences`. */
export const StatusPing = defineRpcMethod<null, { readonly pong: true; readonly resolvesTokenReferences?: boolean }>(
  'Status.Ping',
  { callers, schema: v.null() },
);

/** When the node connected to that server, Unix milliseconds; `null` if it is not connected. */
export const StatusHasNodeConnection = defineRpcMethod<
  { readonly nodeId: string },
  { readonly establishedMs: number | null }
>('Status.HasNodeConn', { callers: ['server'] });

/** Identifies and authenticates a node. */
interface NodeProof {
  readonly nodeId: string;
  readonly secretId: string;
}

const proof = { nodeId, secretId: name };
const epoch = v.exactOptional(name);
const option = v.exactOptional(v.boolean());
const waitMs = v.pipe(v.number(), v.minValue(0));
/** Truncated, so that a node that needs no token is not refused for having a wrong one. */
const jwt = v.exactOptional(truncatedText(MAX_JWT_LENGTH));
const introduction = v.exactOptional(fields<NodeIntroduction>({ token: jwt, identity: jwt }));
const heldIdentity = v.exactOptional(fields<HeldIdentity>({ keyId: name, issuedAtMs: count, expiresAtMs: count }));

/** Only nodes that describe their identity get one. */
type IdentityRequest = { readonly heldIdentity?: HeldIdentity };
type RegisterRequest = IdentityRequest & {
  readonly node: NodeRegistration;
  readonly secretId: string;
  readonly introduction?: NodeIntroduction;
  /** Whether the node's agent is also a server. Ignored unless the caller is one. */
  readonly isOfServer?: boolean;
};
type StatusRequest = NodeProof & IdentityRequest & { readonly status: string; readonly description?: string };
type AllocationsRequest = NodeProof &
  Pick<AllocationsQuery, 'minIndex' | 'onlyDeclaredTokens'> & { readonly ids: readonly string[] };
type ReportsRequest<Report> = NodeProof & { readonly reports: readonly Report[] };
type AllocReportsRequest = ReportsRequest<AllocReport> & { readonly epoch?: string };

/** Calls from client nodes. Servers that are not the leader forward them to the leader. */
export const NodeRegister = defineRpcMethod<RegisterRequest, HeartbeatReply>('Node.Register', {
  callers,
  schema: request(
    fields<RegisterRequest>({ node: nodeRegistration, secretId: name, introduction, heldIdentity, isOfServer: option }),
  ),
});
export const NodeUpdateStatus = defineRpcMethod<StatusRequest, HeartbeatReply>('Node.UpdateStatus', {
  callers,
  schema: request(
    fields<StatusRequest>({
      ...proof,
      status: name,
      description: v.exactOptional(truncatedText(MAX_DESCRIPTION_LENGTH)),
      heldIdentity,
    }),
  ),
});
const allocationsQuery = request(
  fields<NodeProof & AllocationsQuery>({
    ...proof,
    minIndex: count,
    maxWaitMs: waitMs,
    count: v.exactOptional(count),
    epoch,
    withChanged: option,
    onlyDeclaredTokens: option,
  }),
);
export const NodeGetClientAllocs = defineRpcMethod<NodeProof & AllocationsQuery, AllocationIndexes>(
  'Node.GetClientAllocs',
  { callers, schema: allocationsQuery },
);
/** The replies to a query and to each `nextAllocationsQuery`, until `maxWaitMs` has passed. Earlier releases lack it. */
export const NodeWatchAllocs = defineRpcStream<NodeProof & AllocationsQuery, AllocationIndexes>('Node.WatchAllocs', {
  callers,
  schema: allocationsQuery,
});
export const AllocGetAllocs = defineRpcMethod<
  AllocationsRequest,
  { readonly allocations: readonly AssignedAllocation[] }
>('Alloc.GetAllocs', {
  callers,
  schema: request(
    fields<AllocationsRequest>({ ...proof, ids: list(name, MAX_ITEMS), minIndex: count, onlyDeclaredTokens: option }),
  ),
});
export const AllocSignIdentities = defineRpcMethod<
  NodeProof & IdentityQuery,
  { readonly identities: readonly SignedIdentity[] }
>('Alloc.SignIdentities', {
  callers,
  schema: request(
    fields<NodeProof & IdentityQuery>({
      ...proof,
      allocId: name,
      names: list(fields<IdentityQuery['names'][number]>({ task: v.string(), identity: name }), MAX_ITEMS),
      minIndex: count,
    }),
  ),
});
export const NodeUpdateAlloc = defineRpcMethod<AllocReportsRequest, null>('Node.UpdateAlloc', {
  callers,
  schema: request(fields<AllocReportsRequest>({ ...proof, reports: list(allocReport, MAX_ITEMS), epoch })),
});
export const NodeGetVolumes = defineRpcMethod<NodeProof & VolumesQuery, NodeVolumes>('Node.GetVolumes', {
  callers,
  schema: request(fields<NodeProof & VolumesQuery>({ ...proof, minIndex: count, maxWaitMs: waitMs })),
});
export const NodeUpdateVolumes = defineRpcMethod<ReportsRequest<VolumeReport>, null>('Node.UpdateVolumes', {
  callers,
  schema: request(fields<ReportsRequest<VolumeReport>>({ ...proof, reports: list(volumeReport, MAX_ITEMS) })),
});
