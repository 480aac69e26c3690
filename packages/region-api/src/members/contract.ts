import { parseGoBool } from '@steppe/domain';
import type { RoleRule } from '@steppe/http';
import { AGENT_WRITE, ANY_SERVER, defineContract } from '@steppe/http';
import { FLAG, listOf, oneOf, TEXT } from '@steppe/http/schema';
import { defineResource } from '../resource.js';
import { MEMBER_ERRORS, memberError } from './errors.js';
import { GOSSIP, JOINED, KEYRING, KEYRING_REQUEST, MEMBERS } from './schemas.js';

export const KEY_CHANGES = ['install', 'use', 'remove', 'rotate'] as const;
const SERVER_ROLE: RoleRule = { needs: 'server', otherwise: 'ROLE_MISSING' };

/** The gossip pool: its members, joins and keyring. `/v1/agent/gossip` and the key operation `rotate` are specific to Steppe. */
export const MEMBERS_API = defineResource({
  name: 'members',
  errors: MEMBER_ERRORS,
  routes: ({ server }) => ({
    list: defineContract({
      path: '/v1/agent/members',
      methods: ['GET'],
      summary: 'List the members of the gossip pool, as seen by the answering server.',
      describes: { reply: MEMBERS },
      commonParameters: true,
      answeredBy: ANY_SERVER,
      acl: { requires: ['NodeRead'], tokenErrors: 'denied' },
    }),
    join: defineContract({
      path: '/v1/agent/join',
      methods: ['PUT', 'POST'],
      summary: 'Join the gossip pools at the given addresses.',
      describes: {
        query: { address: { ...listOf(TEXT), isRequired: true, description: 'Gossip address of a server.' } },
        reply: JOINED,
      },
      role: SERVER_ROLE,
      // Differs from Nomad: joining requires write permission, because a new server can control the whole cluster.
      acl: server.allowAnonymousJoin ? undefined : AGENT_WRITE,
      parameters: (query) => {
        const addresses = query.all('address');
        if (addresses.length === 0) throw memberError('JOIN_ADDRESS_MISSING');
        return { addresses };
      },
    }),
    forceLeave: defineContract({
      path: '/v1/agent/force-leave',
      methods: ['PUT', 'POST'],
      summary: 'Mark a failed member as left, or remove it from the pool.',
      describes: {
        query: {
          node: { ...TEXT, isRequired: true, description: 'Name of the member, such as `server-2.global`.' },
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
    }),
    gossip: defineContract({
      path: '/v1/agent/gossip',
      methods: ['GET'],
      summary: 'List the round-trip time and suspicions of each member, as seen by this server.',
      describes: {
        query: { node: { ...TEXT, description: 'Returns only the member with this name.' } },
        reply: GOSSIP,
      },
      role: SERVER_ROLE,
      acl: { requires: ['NodeRead'], tokenErrors: 'denied' },
      parameters: (query) => query.get('node'),
    }),
    keyring: defineContract({
      path: '/v1/agent/keyring/*',
      // Nomad: every method is accepted.
      methods: 'any',
      summary: 'List, install, use or remove a gossip encryption key, or rotate to a new one.',
      describes: {
        methods: ['GET', 'PUT'],
        path: { '*': oneOf('list', ...KEY_CHANGES) },
        body: KEYRING_REQUEST,
        bodyIsOptional: true,
        reply: KEYRING,
      },
      role: SERVER_ROLE,
      // Also required for the list, because it contains the keys.
      acl: AGENT_WRITE,
      parameters: (_query, path) => path['*'] ?? '',
    }),
  }),
});
