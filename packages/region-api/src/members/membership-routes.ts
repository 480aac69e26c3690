import { parseGoBool } from '@steppe/domain';
import type { Membership } from '@steppe/gossip';
import type { HttpRouteContribution, RoleRule } from '@steppe/http';
import { AGENT_WRITE, defineRoute, empty, json } from '@steppe/http';
import { FLAG, listOf, TEXT } from '@steppe/http/schema';
import type { Logger } from '@steppe/runtime';
import { memberError } from './errors.js';
import { JOINED } from './schemas.js';

const SERVER_ROLE: RoleRule = { needs: 'server', otherwise: 'ROLE_MISSING' };
const ANONYMOUS_JOIN = 'anonymous server join is deprecated and will be removed in a future version of Nomad';

export interface MembershipRoutesDeps {
  readonly membership: () => Membership;
  /** As in Nomad, callers without write permission can then still join, with a warning. */
  readonly allowAnonymousJoin: boolean;
  readonly logger: Logger;
}

/** `PUT /v1/agent/join` and `/v1/agent/force-leave`. */
export class MembershipRoutes implements HttpRouteContribution {
  readonly routes;

  constructor({ membership, allowAnonymousJoin, logger }: MembershipRoutesDeps) {
    this.routes = [
      defineRoute({
        path: '/v1/agent/join',
        methods: ['PUT', 'POST'],
        summary: 'Join the gossip pools at the given addresses.',
        describes: { query: { address: { ...listOf(TEXT), isRequired: true } }, reply: JOINED },
        role: SERVER_ROLE,
        // Differs from Nomad: joining requires write permission, because a new server can control the whole cluster.
        acl: allowAnonymousJoin ? undefined : AGENT_WRITE,
        parameters: (query) => {
          const addresses = query.all('address');
          if (addresses.length === 0) throw memberError('JOIN_ADDRESS_MISSING');
          return { addresses };
        },
        handle: async (request) => {
          const mayWrite = await request.allows('AgentWrite');
          if (!mayWrite) logger.warn(ANONYMOUS_JOIN);
          const { joined, errors } = await membership().join(request.parameters.addresses, { signal: request.signal });
          return json({
            error: joined > 0 ? '' : errors.join('\n'),
            num_joined: joined,
            warning: mayWrite ? '' : ANONYMOUS_JOIN,
          });
        },
      }),
      defineRoute({
        path: '/v1/agent/force-leave',
        methods: ['PUT', 'POST'],
        summary: 'Mark a failed member as left, or remove it from the pool.',
        describes: {
          query: {
            node: { ...TEXT, isRequired: true },
            prune: { ...FLAG, description: 'Whether to remove the member.' },
          },
        },
        role: SERVER_ROLE,
        acl: AGENT_WRITE,
        parameters: (query) => {
          const node = query.get('node');
          if (node === '') throw memberError('FORCE_LEAVE_NODE_MISSING');
          const text = query.get('prune');
          const prune = text === '' ? false : parseGoBool(text);
          if (prune === undefined) throw memberError('PRUNE_INVALID');
          return { node, prune };
        },
        handle: async ({ parameters: { node, prune } }) => {
          await membership().forceLeave(node, { prune });
          return empty();
        },
      }),
    ];
  }
}
