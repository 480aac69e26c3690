import { defineContract, LEADER_OF_REGION, type AclRule } from '@steppe/http';
import { checkedLater, NODE_WRITE, ONLY_LEADER_OF_REGION, plainPermission, withChecks } from '@steppe/http/internal';
import { listOf } from '@steppe/http/schema';
import { defineResource } from '../resource.js';
import { MANAGE } from '../shared/permissions.js';
import { JOIN_ERRORS } from './errors.js';
import { ENROLLMENT_BODY, RENEWAL_BODY, TOKEN_BODY } from './requests.js';
import { ENROLLMENT, JOIN_CA, JOIN_STATUS, JOIN_TOKEN, NEW_JOIN_TOKEN, RENEWAL } from './schemas.js';

export const WRITE_NODES = plainPermission('NodeWrite');

const SERVER_TOKENS = MANAGE.labeled((check) => `for server tokens ${check}`);
const BY_ROLE: AclRule = withChecks(NODE_WRITE, SERVER_TOKENS);
const WRITE = { commonParameters: true, answeredBy: ONLY_LEADER_OF_REGION, acl: BY_ROLE } as const;
/** Never forwarded, so that no client agent sees the secrets. The body has the credential. */
const FOR_MACHINES = { role: { needs: 'server', otherwise: 'SERVER_ONLY' }, acl: undefined } as const;

/** Join tokens, and the routes at which machines get their certificates. Specific to Steppe. */
export const JOIN_API = defineResource({
  name: 'join',
  errors: JOIN_ERRORS,
  routes: () => ({
    listTokens: defineContract({
      path: '/v1/join-tokens',
      methods: ['GET'],
      summary: 'List the join tokens, without their secrets.',
      describes: { blocks: true, reply: listOf(JOIN_TOKEN) },
      commonParameters: true,
      answeredBy: LEADER_OF_REGION,
      acl: BY_ROLE,
    }),
    createToken: defineContract({
      ...WRITE,
      path: '/v1/join-tokens',
      methods: ['PUT', 'POST'],
      summary: 'Create a token with which servers or clients join the region.',
      // The body decides, so that a refusal names the permission that suffices.
      acl: checkedLater(WRITE_NODES, SERVER_TOKENS),
      body: TOKEN_BODY,
      describes: { reply: NEW_JOIN_TOKEN },
      confidential: true,
    }),
    revokeToken: defineContract({
      ...WRITE,
      path: '/v1/join-token/:id',
      methods: ['DELETE'],
      summary: 'Revoke a join token and its introductions. Servers and registered nodes stay.',
      describes: { reply: JOIN_TOKEN },
    }),
    readCa: defineContract({
      ...FOR_MACHINES,
      path: '/v1/join/ca',
      methods: ['GET'],
      summary: "Read a server's CAs, time, region and version before joining.",
      describes: { reply: JOIN_CA },
    }),
    readStatus: defineContract({
      path: '/v1/join/status/:id',
      methods: ['GET'],
      summary: "Read the region's ID and servers, and whether it sees the node or server with this full ID.",
      describes: { reply: JOIN_STATUS },
      commonParameters: true,
      answeredBy: ONLY_LEADER_OF_REGION,
      // Machines have no ACL token.
      acl: undefined,
    }),
    enroll: defineContract({
      ...FOR_MACHINES,
      path: '/v1/join/enroll',
      methods: ['PUT', 'POST'],
      summary: "Exchange a join token for a certificate and the region's settings.",
      body: ENROLLMENT_BODY,
      describes: { reply: ENROLLMENT },
      confidential: true,
    }),
    renew: defineContract({
      ...FOR_MACHINES,
      path: '/v1/join/renew',
      methods: ['PUT', 'POST'],
      summary: 'Exchange the secret of a registered node for a certificate, after the last one has expired.',
      body: RENEWAL_BODY,
      describes: { reply: RENEWAL },
    }),
  }),
});
