import type { DrainStatus } from '@steppe/domain';
import { defineRpcMethod } from '@steppe/rpc';
import * as v from 'valibot';
import { nodeId } from './node-schema.js';
import { fields, integer, name, request } from './schema-parts.js';

/** A year. The API shows deadlines as 64-bit nanoseconds. */
export const MAX_DRAIN_DEADLINE_MS = 365 * 86_400_000;

export interface NodeProof {
  readonly nodeId: string;
  readonly secretId: string;
}

interface DrainSelfRequest extends NodeProof {
  /** 0 for no deadline, -1 to stop everything at once. */
  readonly deadlineMs: number;
  readonly ignoreSystemJobs: boolean;
}

const callers = ['server', 'client'] as const;
const proof = { nodeId, secretId: name };

/** Drains the calling node. Idempotent. */
export const NodeDrainSelf = defineRpcMethod<DrainSelfRequest, null>('Node.DrainSelf', {
  callers,
  schema: request(
    fields<DrainSelfRequest>({
      ...proof,
      deadlineMs: integer(-1, MAX_DRAIN_DEADLINE_MS),
      ignoreSystemJobs: v.boolean(),
    }),
  ),
});

/** The status of the calling node's last drain. */
export const NodeGetDrain = defineRpcMethod<NodeProof, { readonly status: DrainStatus }>('Node.GetDrain', {
  callers,
  schema: request(fields<NodeProof>(proof)),
});
