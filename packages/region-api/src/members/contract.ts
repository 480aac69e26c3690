import { NAMED_AGENT, NAMED_AGENT_QUERY } from '@steppe/agent-core/internal';
import { isJoinQuery } from '@steppe/config/internal';
import { apiError, defineContract, type AgentName, type Query, type RoleRule } from '@steppe/http';
import { AGENT_WRITE, decodedBody, decodeJsonObject } from '@steppe/http/internal';
import { FLAG, listOf, oneOf, TEXT } from '@steppe/http/schema';
import { parseGoBool, Secret } from '@steppe/values';
import { defineResource } from '../resource.js';
import { MEMBER_ERRORS, memberError } from './errors.js';
import { GOSSIP, JOINED, KEYRING, KEYRING_REQUEST, MEMBERS } from './schemas.js';

const BASE64 = /^[A-Za-z0-9+/]*={0,2}$/;
const KEY_BYTES = new Set([16, 24, 32]);

/** Only the list needs no key. */
export const KEY_BODY = decodedBody(KEYRING_REQUEST, decodeKey, { isOptional: true });

export const KEY_CHANGES = ['install', 'use', 'remove', 'rotate'] as const;
const SERVER_ROLE: RoleRule = { needs: 'server', otherwise: 'ROLE_MISSING' };
const SERVER_QUERY = {
  server_id: { ...TEXT, description: 'Server that answers: its name, its ID, or `leader`.' },
  region: NAMED_AGENT_QUERY.region,
};
const { answeredBy } = NAMED_AGENT;

/** The server that a request names. With only a region, any of its servers answers, because all share the pool. */
const serverOf = (query: Query): AgentName => ({
  nodeId: '',
  serverId: query.get('server_id'),
  region: query.get('region'),
});

/** The gossip pool: its members, joins and keyring. `/v1/agent/gossip` and the key operation `rotate` are specific to Steppe. */
export const MEMBERS_API = defineResource({
  name: 'members',
  errors: MEMBER_ERRORS,
  routes: ({ server }) => ({
    list: defineContract({
      path: '/v1/agent/members',
      methods: ['GET'],
      summary: 'List the members of the gossip pool, as seen by the answering server.',
      describes: { query: SERVER_QUERY, reply: MEMBERS },
      commonParameters: true,
      parameters: (query): AgentName => {
        const { serverId, region = '' } = NAMED_AGENT.parameters(query);
        return { nodeId: '', serverId, region };
      },
      answeredBy: { ...answeredBy, unnamed: 'server' },
      // Nomad: the list has the servers of all regions, also of those that cannot be reached.
      ignoresRegion: true,
      acl: { requires: ['NodeRead'], tokenErrors: 'denied' },
    }),
    join: defineContract({
      path: '/v1/agent/join',
      methods: ['PUT', 'POST'],
      summary: 'Join the gossip pools at the given addresses.',
      describes: {
        query: {
          address: { ...listOf(TEXT), isRequired: true, description: 'Gossip address of a server.' },
          ...SERVER_QUERY,
        },
        reply: JOINED,
      },
      role: SERVER_ROLE,
      answeredBy,
      // Differs from Nomad: joining requires write permission, because a new server can control the whole cluster.
      acl: server.allowAnonymousJoin ? undefined : AGENT_WRITE,
      parameters: (query) => {
        const addresses = query.all('address');
        if (addresses.length === 0) throw memberError('JOIN_ADDRESS_MISSING');
        if (addresses.some(isJoinQuery)) throw memberError('JOIN_ADDRESS_IS_QUERY');
        // Without a permission, a request must not travel to another region.
        const target = server.allowAnonymousJoin ? { ...NAMED_AGENT.parameters(query), nodeId: '' } : serverOf(query);
        return { ...target, addresses };
      },
    }),
    forceLeave: defineContract({
      path: '/v1/agent/force-leave',
      methods: ['PUT', 'POST'],
      summary: 'Mark a failed member as left, or remove it from the pool.',
      describes: {
        query: {
          node: {
            ...TEXT,
            isRequired: true,
            description: 'Name of the member, such as `server-2.global`, or `server-2` in this region.',
          },
          prune: { ...FLAG, description: 'Whether to remove the member.' },
          ...SERVER_QUERY,
        },
      },
      role: SERVER_ROLE,
      answeredBy,
      acl: AGENT_WRITE,
      parameters: (query) => {
        const node = query.get('node');
        if (node === '') throw memberError('FORCE_LEAVE_NODE_MISSING');
        const text = query.get('prune');
        const prune = text === '' ? false : parseGoBool(text);
        if (prune === undefined) throw memberError('PRUNE_INVALID');
        return { ...serverOf(query), node, prune };
      },
    }),
    gossip: defineContract({
      path: '/v1/agent/gossip',
      methods: ['GET'],
      summary: 'List the round-trip time and suspicions of each member, as seen by this server.',
      describes: {
        query: { node: { ...TEXT, description: 'Returns only the member with this name.' }, ...SERVER_QUERY },
        reply: GOSSIP,
      },
      role: SERVER_ROLE,
      answeredBy,
      acl: { requires: ['NodeRead'], tokenErrors: 'denied' },
      parameters: (query) => ({ ...serverOf(query), node: query.get('node') }),
    }),
    keyring: defineContract({
      path: '/v1/agent/keyring/*',
      // Nomad: every method is accepted.
      methods: 'any',
      summary: 'List, install, use or remove a gossip encryption key, or rotate to a new one.',
      revealsSecrets: true,
      body: KEY_BODY,
      describes: {
        methods: ['GET', 'PUT'],
        path: { '*': oneOf('list', ...KEY_CHANGES) },
        query: SERVER_QUERY,
        reply: KEYRING,
      },
      role: SERVER_ROLE,
      answeredBy: { ...answeredBy, serversOnly: true },
      // Also required for the list, because it contains the keys.
      acl: AGENT_WRITE,
      parameters: (query, path) => ({ ...serverOf(query), operation: path['*'] ?? '' }),
    }),
  }),
});

function decodeKey(body: Buffer): Secret {
  const key = decodeJsonObject(body).get('key') ?? '';
  if (typeof key !== 'string') throw apiError('BODY_INVALID', 'Key must be a string');
  // The keyring rejects invalid base64 itself, but would send a key of any length to all members.
  if (BASE64.test(key) && !KEY_BYTES.has(Buffer.from(key, 'base64').length)) {
    throw apiError('BODY_INVALID', 'Key must be 16, 24 or 32 bytes in base64');
  }
  return new Secret(key);
}
