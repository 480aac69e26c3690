import type { ResolvedCaller } from '@steppe/acl';
import type { AclToken } from '@steppe/domain';
import {
  decodeAclToken,
  encodeAclToken,
  encodeAclTokenStub,
  encodeOneTimeToken,
  isSameDigest,
  Secret,
  secretDigest,
} from '@steppe/domain';
import type { AnsweredBy, ApiRequest, HttpRouteContribution, Reply } from '@steppe/http';
import { apiError, decodeJsonObject, defineRoute, empty, json, jsonBody, LEADER_OF_REGION } from '@steppe/http';
import { INTEGER, listOf, objectOf, TEXT } from '@steppe/http/schema';
import type { AclTokens, OneTimeTokens, StateReads } from '@steppe/region';
import { withRoleNames } from '@steppe/region';
import type { StateReader, StateStore } from '@steppe/state';
import { ACL_TOKENS, creationOrder, readList } from '@steppe/state';
import { readHeaders } from '../shared/read-headers.js';
import { blockingReadOptions, listQuery } from '../shared/read-options.js';
import type { AclRouteContext } from './acl-route.js';
import { defineAclRoute, knownCaller, lookedUpCaller, MANAGEMENT_DENIED, writeHeaders } from './acl-route.js';
import { aclError } from './errors.js';
import { ACL_TOKEN, ACL_TOKEN_REQUEST, ACL_TOKEN_STUB, ONE_TIME_TOKEN } from './schemas.js';

export interface AclTokenRoutesDeps {
  readonly reads: () => StateReads;
  readonly state: () => StateStore;
  readonly tokens: () => AclTokens;
  readonly oneTime: () => OneTimeTokens;
}

const UUID_LENGTH = 36;
const MALFORMED_ID = 'index error: UUID must be 36 characters';
const BY_CREATION = creationOrder<AclToken>('created');

/** `/v1/acl/tokens`, `/v1/acl/token`, `/v1/acl/token/:accessor` and one-time tokens. */
export class AclTokenRoutes implements HttpRouteContribution {
  readonly routes;
  readonly #deps: AclTokenRoutesDeps;

  constructor(context: AclRouteContext, deps: AclTokenRoutesDeps) {
    this.#deps = deps;
    const byScope: AnsweredBy<unknown> = {
      kind: 'chosen',
      // Global tokens belong to the authoritative region, local ones to the region where they are created.
      choose: async (request) => ((await this.#isGlobal(request)) ? 'authoritative' : 'leader'),
    };
    this.routes = [
      defineAclRoute(context, {
        path: '/v1/acl/tokens',
        methods: ['GET'],
        summary: 'List all tokens without their secrets.',
        describes: { blocks: true, isPaged: true, reply: listOf(ACL_TOKEN_STUB) },
        answeredBy: LEADER_OF_REGION,
        acl: MANAGEMENT_DENIED,
        handle: (request) => this.#list(request),
      }),
      defineAclRoute(context, {
        path: '/v1/acl/token',
        methods: ['PUT', 'POST'],
        summary: 'Create a token.',
        describes: { body: ACL_TOKEN_REQUEST, reply: ACL_TOKEN },
        answeredBy: byScope,
        acl: MANAGEMENT_DENIED,
        handle: async (request) => this.#upsert(decodeAclToken(jsonBody(await request.body()))),
      }),
      defineRoute({
        path: '/v1/acl/token/self',
        methods: ['GET'],
        summary: 'Read the token of the caller.',
        describes: { blocks: true, reply: ACL_TOKEN },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: undefined,
        handle: (request) => this.#self(request),
      }),
      defineAclRoute(context, {
        path: '/v1/acl/token/onetime',
        methods: ['PUT', 'POST'],
        summary: 'Create a one-time token for the token of the caller.',
        describes: { reply: objectOf({ Index: INTEGER, OneTimeToken: ONE_TIME_TOKEN }) },
        answeredBy: { kind: 'leader' },
        acl: undefined,
        handle: async (request) => {
          if (request.token === undefined) throw aclError('ACL_TOKEN_LOOKUP_FAILED', 'missing secret id');
          const { token, nodeId } = await knownCaller(request);
          if (token === undefined || nodeId !== undefined) throw apiError('PERMISSION_DENIED');
          const { index, value } = await deps.oneTime().create(token);
          return json({ Index: index, OneTimeToken: encodeOneTimeToken(value) }, writeHeaders(index));
        },
      }),
      defineAclRoute(context, {
        path: '/v1/acl/token/onetime/exchange',
        methods: ['PUT', 'POST'],
        summary: 'Exchange a one-time token for the token it stands for.',
        describes: {
          body: objectOf({ OneTimeSecretID: TEXT }),
          reply: objectOf({ Index: INTEGER, Token: ACL_TOKEN }),
        },
        answeredBy: { kind: 'leader' },
        acl: undefined,
        handle: async (request) => {
          const secret = decodeJsonObject(await request.body()).get('onetimesecretid') ?? '';
          if (typeof secret !== 'string') throw aclError('ACL_BODY_INVALID', 'OneTimeSecretID must be a string');
          if (secret === '') throw aclError('ACL_ONE_TIME_SECRET_MISSING');
          const { index, value } = await deps.oneTime().exchange(new Secret(secret));
          return json({ Index: index, Token: encodeAclToken(value) }, writeHeaders(index));
        },
      }),
      defineAclRoute(context, {
        path: '/v1/acl/token/:accessor',
        methods: ['GET'],
        summary: 'Read a token with its secret, for management tokens and its holder.',
        describes: { blocks: true, reply: ACL_TOKEN },
        answeredBy: LEADER_OF_REGION,
        acl: undefined,
        handle: (request) => this.#one(request),
      }),
      defineAclRoute(context, {
        path: '/v1/acl/token/:accessor',
        methods: ['PUT', 'POST'],
        summary: 'Change or import a token.',
        describes: { body: ACL_TOKEN_REQUEST, reply: ACL_TOKEN },
        answeredBy: byScope,
        acl: MANAGEMENT_DENIED,
        handle: async (request) => {
          const token = decodeAclToken(jsonBody(await request.body()));
          if (token.accessorId !== accessorOf(request)) throw aclError('ACL_TOKEN_ACCESSOR_MISMATCH');
          return this.#upsert(token);
        },
      }),
      defineAclRoute(context, {
        path: '/v1/acl/token/:accessor',
        methods: ['DELETE'],
        summary: 'Delete a token.',
        describes: {},
        answeredBy: byScope,
        acl: MANAGEMENT_DENIED,
        handle: async (request) => {
          const accessor = accessorOf(request);
          if (accessor.length !== UUID_LENGTH) throw aclError('ACL_TOKEN_DELETE_FAILED', MALFORMED_ID);
          const { index } = await deps.tokens().delete(accessor);
          return empty(200, writeHeaders(index));
        },
      }),
      defineAclRoute(context, {
        path: '/v1/acl/token/',
        methods: ['GET', 'PUT', 'POST', 'DELETE'],
        summary: 'Report a missing token accessor.',
        describes: { isRefused: true },
        acl: undefined,
        handle: () => {
          throw aclError('ACL_TOKEN_ACCESSOR_MISSING');
        },
      }),
    ];
  }

  async #list(request: ApiRequest): Promise<Reply> {
    const list = listQuery(request.common);
    const prefix = list.prefix?.toLowerCase() ?? '';
    // Nomad: the index only accepts complete bytes.
    if (!/^[0-9a-f-]*$/.test(prefix) || prefix.replaceAll('-', '').length % 2 === 1) {
      throw aclError('ACL_TOKEN_PREFIX_INVALID', `index error: invalid prefix "${prefix}"`);
    }
    const options = blockingReadOptions(request);
    const read = await this.#deps.reads().read({ table: ACL_TOKENS }, options, (snapshot) => {
      const { index, ...page } = readList(
        snapshot,
        ACL_TOKENS,
        { ...list, prefix },
        {
          order: BY_CREATION,
          view: encodeAclTokenStub,
        },
      );
      return { index, value: page };
    });
    return json(read.value.rows.map(encodeAclTokenStub), readHeaders(read, read.value.nextToken));
  }

  async #one(request: ApiRequest): Promise<Reply> {
    const accessor = accessorOf(request);
    const caller = await lookedUpCaller(request);
    if (accessor.length !== UUID_LENGTH) throw aclError('ACL_TOKEN_LOOKUP_FAILED', MALFORMED_ID);
    const key = { table: ACL_TOKENS, key: accessor };
    const read = await this.#deps.reads().read(key, blockingReadOptions(request), (snapshot) => ({
      index: snapshot.get(ACL_TOKENS, accessor)?.modifyIndex ?? snapshot.tableIndex(ACL_TOKENS),
      value: snapshot,
    }));
    const token = read.value.get(ACL_TOKENS, accessor);
    // Hides the existence of a token from unauthorized callers.
    if (!caller.acl.isManagement() && !(token !== undefined && isHolder(request, token))) {
      throw apiError('PERMISSION_DENIED');
    }
    if (token === undefined) throw aclError('ACL_TOKEN_UNKNOWN');
    return json(encodeAclToken(withRoleNames(read.value, token)), readHeaders(read));
  }

  async #self(request: ApiRequest): Promise<Reply> {
    const { token }: ResolvedCaller = await lookedUpCaller(request);
    if (token === undefined) throw aclError('ACL_TOKEN_UNKNOWN');
    const read = await this.#deps.reads().read({ table: ACL_TOKENS }, blockingReadOptions(request), (snapshot) => ({
      index: token.modifyIndex,
      value: snapshot,
    }));
    return json(encodeAclToken(withRoleNames(read.value, token)), readHeaders(read));
  }

  async #upsert(input: AclToken): Promise<Reply> {
    const { index, value } = await this.#deps.tokens().upsert(input);
    return json(encodeAclToken(value), writeHeaders(index));
  }

  /** Whether a request concerns a global token: an existing token is looked up, a new one is read from the body. */
  async #isGlobal(request: ApiRequest): Promise<boolean> {
    const reader: StateReader = this.#deps.state().snapshot();
    const stored = reader.get(ACL_TOKENS, accessorOf(request));
    if (stored !== undefined || request.method === 'DELETE') return stored?.isGlobal === true;
    const body = await request.body();
    return body.length > 0 && decodeAclToken(jsonBody(body)).isGlobal;
  }
}

const accessorOf = ({ path }: Pick<ApiRequest, 'path'>): string => path['accessor']?.toLowerCase() ?? '';

const isHolder = ({ token }: ApiRequest, { secretId }: AclToken): boolean =>
  token !== undefined && isSameDigest(secretDigest(token), secretDigest(secretId));
