import { isJoinQuery } from '@steppe/config/internal';
import { defineRoute, empty, json, type HttpRouteContribution, type RoleRule } from '@steppe/http';
import { AGENT_READ, AGENT_WRITE } from '@steppe/http/internal';
import { listOf, TEXT } from '@steppe/http/schema';
import { agentError } from './errors.js';
import { NAMED_AGENT, NAMED_AGENT_QUERY } from './named-agent.js';

/** The list of servers that a client uses. */
export interface KnownServers {
  /** Addresses as `ip:port`. */
  servers(): readonly string[];
  /** Pings all servers and keeps those that respond. Rejects with all causes if none does. */
  setServers(addresses: readonly string[]): Promise<void>;
}

const CLIENT_ROLE: RoleRule = { needs: 'client', otherwise: 'ROLE_MISSING' };

/** `GET` and `PUT /v1/agent/servers`: the servers that this client uses. */
export class ServersRoutes implements HttpRouteContribution {
  readonly routes;

  constructor(client: () => KnownServers) {
    this.routes = [
      defineRoute({
        path: '/v1/agent/servers',
        methods: ['GET'],
        summary: 'List the RPC addresses of the servers that this client uses.',
        describes: { query: NAMED_AGENT_QUERY, reply: listOf(TEXT) },
        ...NAMED_AGENT,
        role: CLIENT_ROLE,
        acl: AGENT_READ,
        handle: () => json(client().servers().toSorted()),
      }),
      defineRoute({
        path: '/v1/agent/servers',
        methods: ['PUT', 'POST'],
        summary: 'Replace the servers that this client uses with the given ones that answer.',
        describes: {
          query: {
            address: { ...listOf(TEXT), isRequired: true, description: 'RPC address of a server.' },
            ...NAMED_AGENT_QUERY,
          },
        },
        answeredBy: NAMED_AGENT.answeredBy,
        role: CLIENT_ROLE,
        acl: AGENT_WRITE,
        // Nomad: a missing address is reported before the token is checked.
        validateFirst: true,
        parameters: (query) => {
          const addresses = query.all('address');
          if (addresses.length === 0) throw agentError('SERVER_ADDRESS_MISSING');
          if (addresses.some(isJoinQuery)) throw agentError('SERVER_ADDRESS_IS_QUERY');
          return { ...NAMED_AGENT.parameters(query), addresses };
        },
        handle: async ({ parameters }) => {
          await client().setServers(parameters.addresses);
          return empty();
        },
      }),
    ];
  }
}
