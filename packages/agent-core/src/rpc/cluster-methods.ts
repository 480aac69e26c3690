import type {
  AllocationIndexes,
  AllocationsQuery,
  AllocReport,
  AssignedAllocation,
  HeartbeatReply,
  IdentityQuery,
  NodeVolumes,
  SignedIdentity,
  VolumeReport,
  VolumesQuery,
} from '@steppe/domain';
import {
  ALLOC_REPORT,
  ALLOCATIONS_QUERY,
  count,
  fields,
  HELD_IDENTITY,
  IDENTITY_QUERY,
  list,
  MACHINE_CLAIM,
  MAX_NODE_ITEMS,
  name,
  NODE_INTRODUCTION,
  NODE_REGISTRATION,
  request,
  truncatedText,
  VOLUME_REPORT,
  VOLUMES_QUERY,
  type Infer,
} from '@steppe/domain/schema/internal';
import { defineRpcMethod, defineRpcStream } from '@steppe/rpc';
import { fleetMethod } from '@steppe/rpc/internal';
import { encodeAllocations } from './encode-allocations.js';
import * as v from 'valibot';
import { nodeRequest, type NodeProof } from './node-request.js';

/** Servers are included because they may also be clients. */
const callers = ['server', 'client'] as const;

const MAX_DESCRIPTION_LENGTH = 512;

/** A server of 0.6.0 sends the secrets of tokens to nodes unless all others reply with `resolvesTokenReferences`. */
export const StatusPing = defineRpcMethod<null, { readonly pong: true; readonly resolvesTokenReferences: true }>(
  'Status.Ping',
  { callers, schema: v.null() },
);

/** When the node connected to that server, Unix milliseconds; `null` if it is not connected. */
export const StatusHasNodeConnection = defineRpcMethod<
  { readonly nodeId: string },
  { readonly establishedMs: number | null; readonly isReconnecting?: boolean }
>('Status.HasNodeConn', { callers: ['server'] });

const option = v.exactOptional(v.boolean());
/** Only nodes that describe their identity get one. */
const heldIdentity = v.exactOptional(HELD_IDENTITY);

/** Identifies the node's certificate. The server that the node is connected to sets it for the leader. */
const certificateKey = v.exactOptional(name);

const REGISTER_REQUEST = request(
  fields({
    node: NODE_REGISTRATION,
    secretId: name,
    introduction: v.exactOptional(NODE_INTRODUCTION),
    heldIdentity,
    claim: v.exactOptional(MACHINE_CLAIM),
    /** Whether the node's agent is also a server. Ignored unless the caller is one. */
    isOfServer: option,
    certificateKey,
  }),
);
const STATUS_REQUEST = nodeRequest({
  status: name,
  description: v.exactOptional(truncatedText(MAX_DESCRIPTION_LENGTH)),
  machine: v.exactOptional(name),
  heldIdentity,
  certificateKey,
});
const ALLOCATIONS_REQUEST = nodeRequest({
  ids: list(name, MAX_NODE_ITEMS),
  minIndex: count,
  onlyDeclaredTokens: option,
});
const ALLOC_REPORTS = nodeRequest({
  reports: list<AllocReport>(ALLOC_REPORT, MAX_NODE_ITEMS),
  epoch: v.exactOptional(name),
});
const VOLUME_REPORTS = nodeRequest({ reports: list<VolumeReport>(VOLUME_REPORT, MAX_NODE_ITEMS) });

/** Calls from client nodes. Servers that are not the leader forward them to the leader. */
export const NodeRegister = defineRpcMethod<Infer<typeof REGISTER_REQUEST>, HeartbeatReply>('Node.Register', {
  callers,
  schema: REGISTER_REQUEST,
});
export const NodeUpdateStatus = defineRpcMethod<Infer<typeof STATUS_REQUEST>, HeartbeatReply>('Node.UpdateStatus', {
  callers,
  schema: STATUS_REQUEST,
});
const allocationsQuery = nodeRequest(ALLOCATIONS_QUERY.entries);
export const NodeGetClientAllocs = defineRpcMethod<NodeProof & AllocationsQuery, AllocationIndexes>(
  'Node.GetClientAllocs',
  { callers, schema: allocationsQuery },
);
/** Streams the replies to a query and to each `nextAllocationsQuery`, until `maxWaitMs` has passed. */
export const NodeWatchAllocs = fleetMethod(
  defineRpcStream<NodeProof & AllocationsQuery, AllocationIndexes>('Node.WatchAllocs', {
    callers,
    schema: allocationsQuery,
  }),
  { encode: encodeAllocations },
);
export const AllocGetAllocs = defineRpcMethod<
  Infer<typeof ALLOCATIONS_REQUEST>,
  { readonly allocations: readonly AssignedAllocation[] }
>('Alloc.GetAllocs', {
  callers,
  schema: ALLOCATIONS_REQUEST,
});
const ALLOCATION_REQUEST = nodeRequest({ allocId: name, minIndex: count, onlyDeclaredTokens: option });
/** Streams an allocation that does not fit into one message, as the JSON of a list. */
export const AllocRead = defineRpcStream<Infer<typeof ALLOCATION_REQUEST>>('Alloc.Read', {
  callers,
  items: 'bytes',
  schema: ALLOCATION_REQUEST,
});
export const AllocSignIdentities = defineRpcMethod<
  NodeProof & IdentityQuery,
  { readonly identities: readonly SignedIdentity[] }
>('Alloc.SignIdentities', {
  callers,
  schema: nodeRequest(IDENTITY_QUERY.entries),
});
export const NodeUpdateAlloc = fleetMethod(
  defineRpcMethod<Infer<typeof ALLOC_REPORTS>, null>('Node.UpdateAlloc', { callers, schema: ALLOC_REPORTS }),
);
export const NodeGetVolumes = defineRpcMethod<NodeProof & VolumesQuery, NodeVolumes>('Node.GetVolumes', {
  callers,
  schema: nodeRequest(VOLUMES_QUERY.entries),
});
export const NodeUpdateVolumes = defineRpcMethod<Infer<typeof VOLUME_REPORTS>, null>('Node.UpdateVolumes', {
  callers,
  schema: VOLUME_REPORTS,
});
