import type { DiskDemand, DiskExport, DiskQuery, Predecessor, PredecessorsQuery } from '@steppe/domain/internal';
import { DISK_QUERY, list, MAX_NODE_ITEMS, name, PREDECESSORS_QUERY, type Infer } from '@steppe/domain/schema/internal';
import { defineRpcMethod, defineRpcStream } from '@steppe/rpc';
import { nodeRequest, type NodeProof } from './node-request.js';

/** Servers are included because they may also be clients. */
const callers = ['server', 'client'] as const;

export const AllocGetPredecessors = defineRpcMethod<
  NodeProof & PredecessorsQuery,
  { readonly predecessors: readonly Predecessor[] }
>('Alloc.GetPredecessors', {
  callers,
  schema: nodeRequest(PREDECESSORS_QUERY.entries),
});

const DEMANDS_REQUEST = nodeRequest({ ids: list(name, MAX_NODE_ITEMS) });

export const DiskGetDemands = defineRpcMethod<
  Infer<typeof DEMANDS_REQUEST>,
  { readonly demands: Readonly<Record<string, DiskDemand>> }
>('Disk.GetDemands', {
  callers,
  schema: DEMANDS_REQUEST,
});

/** From the receiving node to any server, which authorizes it. */
export const DiskRead = defineRpcStream<NodeProof & DiskQuery>('Disk.Read', {
  callers,
  items: 'bytes',
  schema: nodeRequest(DISK_QUERY.entries),
});

/** From that server to the one to which the sending node is connected, and from there to the node. */
export const DiskSend = defineRpcStream<DiskExport & { readonly nodeId: string }>('Disk.Send', {
  callers: ['server'],
  items: 'bytes',
});
