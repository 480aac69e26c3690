import type { ClientRuntime } from '@steppe/client';
import type { Allocation } from '@steppe/domain';
import { apiError, defineRoute, stream, type ApiRequest, type HttpRouteContribution, type Reply } from '@steppe/http';
import { checkedLater } from '@steppe/http/internal';
import { FLAG, named, objectOf, TEXT } from '@steppe/http/schema';
import { AbortScope, FairQuota, onAbort, withSignals } from '@steppe/runtime/internal';
import { agentError } from '../errors.js';
import { ALLOCATION_NODE, allocationPermission, allocationTarget } from './allocation-target.js';
import { requireAllocation } from './require-allocation.js';

const PORT_FORWARD = allocationPermission('alloc-port-forward');
const MAX_PER_ALLOCATION = 256;
const MAX_PER_NODE = 1_024;

const BYTES = {
  close: { ...FLAG, description: 'The sender has no more data. The other direction stays open.' },
  data: { type: 'string', contentEncoding: 'base64' },
};
const OUTPUT = {
  ...BYTES,
  connected: { ...FLAG, description: 'The first message: the port has accepted the connection.' },
  error: { ...TEXT, description: 'The last message of a connection that has failed.' },
};

/** Carries one TCP connection to a port of an allocation over a WebSocket. */
export class PortRoutes implements HttpRouteContribution {
  readonly routes = [
    defineRoute({
      // The label is in the path because audit records leave out the query.
      path: '/v1/client/allocation/:id/port/:label',
      methods: ['GET'],
      commonParameters: true,
      cors: true,
      mutates: true,
      webSocket: true,
      acl: checkedLater(PORT_FORWARD),
      answeredBy: ALLOCATION_NODE,
      summary: 'Connect to a declared TCP port of an allocation.',
      describes: {
        body: named('PortForwardInput', objectOf({}, BYTES)),
        reply: { media: 'application/json', isStream: true, schema: named('PortForwardOutput', objectOf({}, OUTPUT)) },
      },
      parameters: (_query, path) => ({ ...allocationTarget(path), label: path['label'] ?? '' }),
      handle: (request) => this.#forward(request),
    }),
  ];
  readonly #client: () => ClientRuntime;
  readonly #connections = new Set<{ readonly allocId: string }>();
  /** By job, so that one job cannot keep the callers of the others out. */
  readonly #quota = new FairQuota({ total: MAX_PER_NODE });

  constructor(client: () => ClientRuntime) {
    this.#client = client;
  }

  async #forward(request: ApiRequest<{ readonly id: string; readonly label: string }>): Promise<Reply> {
    const client = this.#client();
    const allocation = await requireAllocation(client, request, PORT_FORWARD);
    if (request.header('upgrade') !== 'websocket') throw apiError('WEB_SOCKET_MISSING');
    const { runPortSession } = await import('./port-session.js');
    const { scope, release } = this.#admit(allocation, request.signal);
    const socket = await client.connect(allocation.id, request.parameters.label, scope).catch((error: unknown) => {
      release();
      throw error;
    });
    socket.once('close', release);
    // The reply may never be read.
    const handOver = onAbort(scope.signal, () => socket.destroy());
    return stream('application/json', (sink, { signal }) => {
      handOver();
      // From here on, the scope aborts only if the connection gives way.
      scope.release();
      const input = request.bodyStream({ maxBytes: Infinity });
      return withSignals([signal, scope.signal], (either) => runPortSession(socket, { input, sink, signal: either }));
    });
  }

  /** Counts a connection. Its scope aborts with `signal`, and when it must give way. @throws PORT_FORWARD_LIMIT */
  #admit(
    { id: allocId, namespace, jobId }: Allocation,
    signal: AbortSignal,
  ): { readonly scope: AbortScope; readonly release: () => void } {
    const all = this.#connections;
    if ([...all].filter((each) => each.allocId === allocId).length >= MAX_PER_ALLOCATION) {
      throw agentError('PORT_FORWARD_LIMIT', 'allocation', MAX_PER_ALLOCATION);
    }
    const connection = { allocId };
    all.add(connection);
    const scope = new AbortScope({ signals: [signal] });
    const share = this.#quota.open(`${namespace}/${jobId}`, (limit) =>
      scope.abort(agentError('PORT_FORWARD_LIMIT', 'node', limit)),
    );
    share.resize(1);
    const release = (): void => {
      all.delete(connection);
      share.release();
      scope.release();
    };
    return { scope, release };
  }
}
