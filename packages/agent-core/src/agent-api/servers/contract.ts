import { isJoinQuery } from '@steppe/config/internal';
import { defineContract, type RoleRule } from '@steppe/http';
import { AGENT_READ, AGENT_WRITE } from '@steppe/http/internal';
import { listOf, TEXT } from '@steppe/http/schema';
import { agentError } from '../../routes/errors.js';
import { NAMED_AGENT, NAMED_AGENT_QUERY } from '../../routes/named-agent.js';
import { defineResource } from '../resource.js';

const CLIENT_ROLE: RoleRule = { needs: 'client', otherwise: 'ROLE_MISSING' };

/** The servers that a client agent uses. */
export const SERVERS_API = defineResource({
  name: 'agent-servers',
  errors: {},
  routes: () => ({
    list: defineContract({
      path: '/v1/agent/servers',
      methods: ['GET'],
      summary: 'List the RPC addresses of the servers that this client uses.',
      describes: { query: NAMED_AGENT_QUERY, reply: listOf(TEXT) },
      ...NAMED_AGENT,
      role: CLIENT_ROLE,
      acl: AGENT_READ,
    }),
    replace: defineContract({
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
    }),
  }),
});
