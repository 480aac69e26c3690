import type { ClientRuntime } from '@steppe/client';
import { defineRoute, json, type AnyHttpRoute } from '@steppe/http';
import { decodedBody, NODE_READ, NODE_WRITE } from '@steppe/http/internal';
import { objectOf } from '@steppe/http/schema';
import { agentError } from '../errors.js';
import { NODE_IDENTITY, NODE_IDENTITY_RENEWAL } from '../schemas/node-usage.js';
import { decodeNodeId, NODE_ID, parameters, TARGET_NODE } from './node-target.js';

const RENEWAL_BODY = decodedBody(NODE_IDENTITY_RENEWAL, decodeNodeId, { isOptional: true });

/** `/v1/client/identity`. @param client - `undefined` without the client role */
export const nodeIdentityRoutes = (client: ClientRuntime | undefined): readonly AnyHttpRoute[] => [
  defineRoute({
    path: '/v1/client/identity',
    methods: ['GET'],
    summary: 'Read the claims of the identity of a node.',
    describes: { query: NODE_ID, reply: NODE_IDENTITY },
    commonParameters: true,
    acl: NODE_READ,
    parameters,
    answeredBy: TARGET_NODE,
    handle: async () => {
      if (client === undefined) throw agentError('IDENTITY_NODE_MISSING');
      const claims = await client.identityClaims();
      if (claims === undefined) throw agentError('IDENTITY_MISSING');
      return json({ Claims: claims });
    },
  }),
  defineRoute({
    path: '/v1/client/identity/renew',
    methods: ['PUT', 'POST'],
    summary: 'Make a node renew its identity.',
    body: RENEWAL_BODY,
    describes: { query: NODE_ID, reply: objectOf({}) },
    commonParameters: true,
    acl: NODE_WRITE,
    parameters,
    answeredBy: { ...TARGET_NODE, nodeInBody: (request) => RENEWAL_BODY.read(request) },
    handle: async () => {
      if (client === undefined) throw agentError('IDENTITY_NODE_MISSING');
      client.renewIdentity();
      return json({});
    },
  }),
];
