import type { RestartGrant, RestartLoss } from '@steppe/domain/internal';
import { count, type Infer } from '@steppe/domain/schema/internal';
import { defineRpcMethod } from '@steppe/rpc';
import * as v from 'valibot';
import { nodeRequest } from './node-request.js';

const callers = ['server', 'client'] as const;

const ANNOUNCEMENT = nodeRequest({ isPause: v.optional(v.boolean()) });

/** Asks the leader to wait for the calling node, whose agent is about to restart or to pause. Idempotent. */
export const NodeAnnounceRestart = defineRpcMethod<Infer<typeof ANNOUNCEMENT>, RestartGrant>('Node.AnnounceRestart', {
  callers,
  schema: ANNOUNCEMENT,
});

const LOSSES_REQUEST = nodeRequest({ sinceIndex: count });

/** Lists the jobs that have lost allocations on the calling node during a restart. */
export const NodeGetRestartLosses = defineRpcMethod<Infer<typeof LOSSES_REQUEST>, readonly RestartLoss[]>(
  'Node.GetRestartLosses',
  {
    callers,
    schema: LOSSES_REQUEST,
  },
);
