import { nodeRequest } from '@steppe/agent-core/internal';
import { count, name, type Infer } from '@steppe/domain/schema/internal';
import { defineRpcMethod } from '@steppe/rpc';
import * as v from 'valibot';
import type { Service, Versioned } from '../catalog/service-source.js';

const schema = nodeRequest({
  /** A method of `ServiceSource`. */
  read: v.picklist(['names', 'instances', 'changes']),
  namespace: name,
  /** Only for `instances`. */
  service: name,
  minIndex: count,
  /** The epoch of the state that the node knows; empty if it knows none. */
  epoch: name,
});

export type ServicesRequest = Infer<typeof schema>;
export type ServicesReply = Versioned<readonly Service[]> | { readonly refused: 'node' | 'namespace' | 'epoch' };

/** A blocking query with which a node reads services for DNS. Any server answers it. */
export const NodeGetServices = defineRpcMethod<ServicesRequest, ServicesReply>('Node.GetServices', {
  callers: ['server', 'client'],
  schema,
});
