import type { CsiCall, CsiClaimReply, CsiResult } from '@steppe/domain/csi/internal';
import { name, type Infer } from '@steppe/domain/schema/internal';
import { defineRpcMethod } from '@steppe/rpc';
import { nodeRequest } from './node-request.js';

/** `volume` is the label of the group's `volume` block. */
const CLAIM_REQUEST = nodeRequest({ allocId: name, volume: name });

/** From a node to the leader, which answers `waiting` after a few seconds. Idempotent. */
export const CsiClaimVolume = defineRpcMethod<Infer<typeof CLAIM_REQUEST>, CsiClaimReply>('CSI.Claim', {
  callers: ['server', 'client'],
  schema: CLAIM_REQUEST,
});

/** From a server to the one to which the node is connected, and from there to the node. */
export const CsiCallNode = defineRpcMethod<{ readonly nodeId: string; readonly call: CsiCall }, CsiResult>('CSI.Call', {
  callers: ['server'],
});
