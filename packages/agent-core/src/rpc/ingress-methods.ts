import { list, name, type Infer } from '@steppe/domain/schema/internal';
import { defineRpcMethod } from '@steppe/rpc';
import { isSteppeError } from '@steppe/values';
import { nodeRequest } from './node-request.js';

/** `kept` has the IDs of the instances that the allocation still offers. */
const AWAIT_REQUEST = nodeRequest({ allocId: name, kept: list(name) });

/** From a node to the leader, which answers when every ingress has dropped the other instances. Idempotent. */
export const AllocAwaitIngress = defineRpcMethod<Infer<typeof AWAIT_REQUEST>, null>('Alloc.AwaitIngress', {
  callers: ['server', 'client'],
  schema: AWAIT_REQUEST,
});

/**
 * From a server to the node of an ingress. The reply is the index of the route table that its proxy has applied, or
 * `null` if its controller does not offer that.
 */
export const IngressGetAppliedIndex = defineRpcMethod<
  { readonly nodeId: string; readonly allocId: string },
  number | null
>('Ingress.GetAppliedIndex', { callers: ['server'] });

/** An agent that lacks one of these methods will never have the answer, so its refusal counts as `null`. */
export const unlessUnknown = <Reply>(call: Promise<Reply>): Promise<Reply | null> =>
  call.catch((error: unknown) => (isSteppeError(error, 'RPC_METHOD_UNKNOWN') ? null : Promise.reject(error)));
