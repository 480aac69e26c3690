import type { SlotReply } from '@steppe/domain/internal';
import { name, type Infer } from '@steppe/domain/schema/internal';
import { defineRpcMethod } from '@steppe/rpc';
import { nodeRequest } from './node-request.js';

const options = { callers: ['server', 'client'] as const, schema: nodeRequest({ allocId: name }) };
type SlotRequest = Infer<typeof options.schema>;

/** The calls of rolling restarts. All are idempotent, and answered by the leader. */
export const AllocAcquireRestartSlot = defineRpcMethod<SlotRequest, SlotReply>('Alloc.AcquireRestartSlot', options);
export const AllocRenewRestartSlot = defineRpcMethod<SlotRequest, null>('Alloc.RenewRestartSlot', options);
export const AllocReleaseRestartSlot = defineRpcMethod<SlotRequest, null>('Alloc.ReleaseRestartSlot', options);
