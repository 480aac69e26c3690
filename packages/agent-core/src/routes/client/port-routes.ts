import type { ClientRuntime } from '@steppe/client';
import { apiError, defineRoute, stream, type ApiRequest, type HttpRouteContribution, type Reply } from '@steppe/http';
import { checkedLater } from '@steppe/http/internal';
import { FLAG, named, objectOf, TEXT } from '@steppe/http/schema';
import { onAbort } from '@steppe/runtime/internal';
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

  constructor(client: () => ClientRuntime) {
    this.#client = client;
  }

  async #forward(request: ApiRequest<{ readonly id: string; readonly label: string }>): Promise<Reply> {
    const client = this.#client();
    const { id } = await requireAllocation(client, request, PORT_FORWARD);
    if (client.connect === undefined) throw apiError('ROLE_MISSING');
    if (request.header('upgrade') !== 'websocket') throw apiError('WEB_SOCKET_MISSING');
    const { runPortSession } = await import('./port-session.js');
    const release = this.#admit(id);
    const socket = await client.connect(id, request.parameters.label, request).catch((error: unknown) => {
      release();
      throw error;
    });
    socket.once('close', release);
    // The reply may never be read.
    const handOver = onAbort(request.signal, () => socket.destroy());
    return stream('application/json', (sink, { signal }) => {
      handOver();
      return runPortSession(socket, { input: request.bodyStream({ maxBytes: Infinity }), sink, signal });
    });
  }

  /** Counts a connection. @returns a function that releases it @throws PORT_FORWARD_LIMIT */
  #admit(allocId: string): () => void {
    const all = this.#connections;
    if (all.size >= MAX_PER_NODE) throw agentError('PORT_FORWARD_LIMIT', 'node', MAX_PER_NODE);
    if ([...all].filter((each) => each.allocId === allocId).length >= MAX_PER_ALLOCATION) {
      throw agentError('PORT_FORWARD_LIMIT', 'allocation', MAX_PER_ALLOCATION);
    }
    const connection = { allocId };
    all.add(connection);
    return () => void all.delete(connection);
  }
}
