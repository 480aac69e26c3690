import type { ClientRuntime } from '@steppe/client';
import { apiError, defineRoute, empty, json, type HttpRouteContribution } from '@steppe/http';
import { NODE_READ, NODE_WRITE } from '@steppe/http/internal';
import { encodeHostUsage, NODE_USAGE, REGION_ACCEPTED } from '../schemas/node-usage.js';
import { nodeIdentityRoutes } from './node-identity-routes.js';
import { nodeMetadataRoutes } from './node-metadata-routes.js';
import { NODE_ID, parameters, TARGET_NODE } from './node-target.js';

/** Routes below `/v1/client` about a whole node: its resource usage, metadata, identity, garbage collection and region. */
export class ClientNodeRoutes implements HttpRouteContribution {
  readonly routes;

  /** @param client - `undefined` without the client role */
  constructor(client: ClientRuntime | undefined) {
    const requireClient = (): ClientRuntime => {
      if (client === undefined) throw apiError('NODE_ID_MISSING');
      return client;
    };
    this.routes = [
      defineRoute({
        path: '/v1/client/stats',
        methods: ['GET'],
        cors: true,
        summary: 'Read the resource usage of a node.',
        describes: { query: NODE_ID, reply: NODE_USAGE },
        commonParameters: true,
        acl: NODE_READ,
        parameters,
        answeredBy: TARGET_NODE,
        handle: async () => json(encodeHostUsage(await requireClient().hostUsage())),
      }),
      ...nodeMetadataRoutes(requireClient),
      ...nodeIdentityRoutes(client),
      defineRoute({
        path: '/v1/client/gc',
        // Nomad's clients use GET.
        methods: ['GET', 'PUT', 'POST'],
        mutates: true,
        summary: 'Remove the data of terminal allocations from a node.',
        describes: { query: NODE_ID },
        commonParameters: true,
        acl: NODE_WRITE,
        parameters,
        answeredBy: TARGET_NODE,
        handle: async () => {
          await requireClient().collectAll();
          return empty();
        },
      }),
      defineRoute({
        path: '/v1/client/accept-region',
        methods: ['PUT', 'POST'],
        summary: 'Make a node accept servers whose state is not the one that it registered with.',
        describes: { query: NODE_ID, reply: REGION_ACCEPTED },
        commonParameters: true,
        acl: NODE_WRITE,
        parameters,
        answeredBy: TARGET_NODE,
        handle: async () => json({ Changed: (await requireClient().region?.accept()) ?? false }),
      }),
    ];
  }
}
