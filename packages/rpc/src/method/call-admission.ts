import type { RpcPeerIdentity } from '../handshake/peer-identity.js';
import { isStreamEndpoint } from './endpoint-table.js';
import type { RpcCallContext, RpcEndpoint } from './rpc-endpoint.js';

/** Returns `undefined` to let a call pass at once, or a promise that delays it and may reject it. */
export type CallAdmission = (call: {
  readonly method: string;
  readonly request: unknown;
  readonly peer: RpcPeerIdentity;
}) => Promise<void> | undefined;

/** An endpoint whose handler only gets the calls that are admitted. */
export function withAdmission(endpoint: RpcEndpoint, admit: CallAdmission): RpcEndpoint {
  const admitted = (request: unknown, { peer }: RpcCallContext): Promise<void> | undefined =>
    admit({ method: endpoint.method.name, request, peer });
  if (!isStreamEndpoint(endpoint)) {
    return {
      method: endpoint.method,
      handle: (request: never, context: RpcCallContext) =>
        admitted(request, context)?.then(() => endpoint.handle(request, context)) ?? endpoint.handle(request, context),
    };
  }
  return {
    method: endpoint.method,
    open: (request: never, context: RpcCallContext) => {
      const open = (): AsyncIterable<unknown> => endpoint.open(request, context);
      const admission = admitted(request, context);
      return admission === undefined ? open() : openAfter(admission, open);
    },
  };
}

function openAfter(admission: Promise<void>, open: () => AsyncIterable<unknown>): AsyncIterable<unknown> {
  // A caller that has gone never starts the iteration.
  admission.catch(() => undefined);
  return (async function* (): AsyncGenerator {
    await admission;
    yield* open();
  })();
}
