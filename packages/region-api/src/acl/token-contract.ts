import type { AgentConfig } from '@steppe/config';
import { defineContract, LEADER_OF_REGION } from '@steppe/http';
import { CHOSEN_BY_HANDLER } from '@steppe/http/internal';
import { INTEGER, listOf, objectOf } from '@steppe/http/schema';
import { HASH } from '../shared/hash-parameter.js';
import { aclContract, failingAclRoute, MANAGEMENT_DENIED } from './acl-contract.js';
import { aclError } from './errors.js';
import { EXCHANGE_BODY, TOKEN_BODY } from './requests.js';
import { ACL_TOKEN, ACL_TOKEN_STUB, ONE_TIME_TOKEN } from './schemas.js';

/** `/v1/acl/tokens` and `/v1/acl/token/…`, including one-time tokens. */
export const tokenContracts = (config: AgentConfig) => ({
  listTokens: aclContract(config, {
    path: '/v1/acl/tokens',
    methods: ['GET'],
    summary: 'List all tokens without their secrets.',
    describes: { blocks: true, isPaged: true, reply: listOf(ACL_TOKEN_STUB) },
    answeredBy: LEADER_OF_REGION,
    acl: MANAGEMENT_DENIED,
  }),
  createToken: aclContract(config, {
    path: '/v1/acl/token',
    methods: ['PUT', 'POST'],
    summary: 'Create a token.',
    body: TOKEN_BODY,
    describes: { reply: ACL_TOKEN },
    answeredBy: CHOSEN_BY_HANDLER,
    acl: MANAGEMENT_DENIED,
  }),
  readOwnToken: defineContract({
    path: '/v1/acl/token/self',
    methods: ['GET'],
    summary: 'Read the token of the caller.',
    revealsSecrets: true,
    describes: { blocks: true, reply: ACL_TOKEN },
    commonParameters: true,
    answeredBy: LEADER_OF_REGION,
    acl: undefined,
  }),
  createOneTimeToken: aclContract(config, {
    path: '/v1/acl/token/onetime',
    methods: ['PUT', 'POST'],
    summary: 'Create a one-time token for the token of the caller.',
    describes: { reply: objectOf({ Index: INTEGER, OneTimeToken: ONE_TIME_TOKEN }) },
    answeredBy: { kind: 'leader' },
    acl: undefined,
  }),
  exchangeOneTimeToken: aclContract(config, {
    path: '/v1/acl/token/onetime/exchange',
    methods: ['PUT', 'POST'],
    summary: 'Exchange a one-time token for the token it stands for.',
    body: EXCHANGE_BODY,
    describes: { reply: objectOf({ Index: INTEGER, Token: ACL_TOKEN }) },
    answeredBy: { kind: 'leader' },
    acl: undefined,
  }),
  readToken: aclContract(config, {
    path: '/v1/acl/token/:accessor',
    methods: ['GET'],
    summary: 'Read a token with its secret, for management tokens and its holder.',
    revealsSecrets: true,
    describes: { blocks: true, reply: ACL_TOKEN },
    answeredBy: LEADER_OF_REGION,
    acl: undefined,
  }),
  updateToken: aclContract(config, {
    path: '/v1/acl/token/:accessor',
    methods: ['PUT', 'POST'],
    summary: 'Change or import a token.',
    body: TOKEN_BODY,
    describes: { query: HASH, reply: ACL_TOKEN },
    answeredBy: CHOSEN_BY_HANDLER,
    acl: MANAGEMENT_DENIED,
  }),
  deleteToken: aclContract(config, {
    path: '/v1/acl/token/:accessor',
    methods: ['DELETE'],
    summary: 'Delete a token.',
    describes: {},
    answeredBy: CHOSEN_BY_HANDLER,
    acl: MANAGEMENT_DENIED,
  }),
  tokenWithoutAccessor: failingAclRoute(
    config,
    {
      path: '/v1/acl/token/',
      methods: ['GET', 'PUT', 'POST', 'DELETE'],
      summary: 'Report a missing token accessor.',
    },
    () => aclError('ACL_TOKEN_ACCESSOR_MISSING'),
  ),
});
