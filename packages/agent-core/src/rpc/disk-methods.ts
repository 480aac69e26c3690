import type { DiskDemand, DiskExport, DiskQuery, Predecessor, PredecessorsQuery } from '@steppe/domain/internal';
import { defineRpcMethod, defineRpcStream } from '@steppe/rpc';
import * as v from 'valibot';
import { nodeId } from './node-schema.js';
import { count, fields, list, name, request } from './schema-parts.js';

/** Servers are included because they may also be clients. */
const callers = ['server', 'client'] as const;
/** Far above the number of allocations of a node. */
const MAX_ALLOCATIONS = 65_536;

interface NodeProof {
  readonly nodeId: string;
  readonly secretId: string;
}

const proof = { nodeId, secretId: name };
const common = { ...proof, minIndex: count };

export const AllocGetPredecessors = defineRpcMethod<
  NodeProof & PredecessorsQuery,
  { readonly predecessors: readonly Predecessor[] }
>('Alloc.GetPredecessors', {
  callers,
  schema: request(
    fields<NodeProof & PredecessorsQuery>({ ...common, allocId: name, maxWaitMs: v.pipe(v.number(), v.minValue(0)) }),
  ),
});

type DemandsRequest = NodeProof & { readonly ids: readonly string[] };

export const DiskGetDemands = defineRpcMethod<
  DemandsRequest,
  { readonly demands: Readonly<Record<string, DiskDemand>> }
>('Disk.GetDemands', {
  callers,
  schema: request(fields<DemandsRequest>({ ...proof, ids: list(name, MAX_ALLOCATIONS) })),
});

/** From the receiving node to any server, which authorizes it. */
export const DiskRead = defineRpcStream<NodeProof & DiskQuery>('Disk.Read', {
  callers,
  items: 'bytes',
  schema: request(fields<NodeProof & DiskQuery>({ ...common, allocId: name, predecessorId: name })),
});

/** From that server to the one to which the sending node is connected, and from there to the node. */
export const DiskSend = defineRpcStream<DiskExport & { readonly nodeId: string }>('Disk.Send', {
  callers: ['server'],
  items: 'bytes',
});
