import type { SlotReply } from '@steppe/domain/internal';
import { defineRpcMethod } from '@steppe/rpc';
import type { NodeProof } from './drain-methods.js';
import { nodeId } from './node-schema.js';
import { fields, name, request } from './schema-parts.js';

type SlotRequest = NodeProof & { readonly allocId: string };

const options = {
  callers: ['server', 'client'] as const,
  schema: request(fields<SlotRequest>({ nodeId, secretId: name, allocId: name })),
};

/** The calls of rolling restarts. All are idempotent, and answered by the leader. Earlier releases lack them. */
export const AllocAcquireRestartSlot = defineRpcMethod<SlotRequest, SlotReply>('Alloc.AcquireRestartSlot', options);
export const AllocRenewRestartSlot = defineRpcMethod<SlotRequest, null>('Alloc.RenewRestartSlot', options);
export const AllocReleaseRestartSlot = defineRpcMethod<SlotRequest, null>('Alloc.ReleaseRestartSlot', options);
