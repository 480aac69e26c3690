import type { DrainStatus } from '@steppe/domain/internal';
import { integer, type Infer } from '@steppe/domain/schema/internal';
import { defineRpcMethod } from '@steppe/rpc';
import * as v from 'valibot';
import { nodeRequest, type NodeProof } from './node-request.js';

/** A year. The API shows deadlines as 64-bit nanoseconds. */
export const MAX_DRAIN_DEADLINE_MS = 365 * 86_400_000;

const DRAIN_REQUEST = nodeRequest({
  /** 0 for no deadline, -1 to stop everything at once. */
  deadlineMs: integer(-1, MAX_DRAIN_DEADLINE_MS),
  ignoreSystemJobs: v.boolean(),
  /** Whether the drain is for `steppe leave`. */
  isLeaving: v.optional(v.boolean()),
});

const callers = ['server', 'client'] as const;

/** Drains the calling node. Idempotent. */
export const NodeDrainSelf = defineRpcMethod<Infer<typeof DRAIN_REQUEST>, null>('Node.DrainSelf', {
  callers,
  schema: DRAIN_REQUEST,
});

/** The status of the calling node's last drain. */
export const NodeGetDrain = defineRpcMethod<NodeProof, { readonly status: DrainStatus }>('Node.GetDrain', {
  callers,
  schema: nodeRequest({}),
});

/** Undoes the calling node's own `steppe leave`, and nothing that an operator has decided. Idempotent. */
export const NodeRejoin = defineRpcMethod<NodeProof, null>('Node.Rejoin', { callers, schema: nodeRequest({}) });
