import { encodeAclToken, encodeAclTokenStub, encodeOneTimeToken, type AclToken } from '@steppe/domain';
import { isSameDigest, secretDigest } from '@steppe/domain/internal';
import {
  apiError,
  empty,
  json,
  type ApiRequest,
  type ChoosingHandler,
  type Reply,
  type RouteHandlers,
} from '@steppe/http';
import { withRoleNames, type AclTokens, type OneTimeTokens, type StateReads } from '@steppe/region/internal';
import type { StateReader, StateStore, WatchTarget } from '@steppe/state';
import { ACL_ROLES, ACL_TOKENS, creationOrder, listSteps } from '@steppe/state/internal';
import { ROW_TEXTS } from '../shared/cached-view.js';
import { hashParameter } from '../shared/hash-parameter.js';
import { jsonList } from '../shared/list-reply.js';
import { shownAs } from '../shared/listing.js';
import { readHeaders } from '../shared/read-headers.js';
import { listQuery } from '../shared/read-options.js';
import { readRows } from '../shared/scheduling-reads.js';
import { resolveKnownCaller, resolveTokenLookupCaller } from './callers.js';
import { aclError } from './errors.js';
import { EXCHANGE_BODY, TOKEN_BODY } from './requests.js';
import type { tokenContracts } from './token-contract.js';
import { writeHeaders } from './write-headers.js';

interface TokenHandlersDeps {
  readonly reads: StateReads;
  readonly state: StateStore;
  readonly tokens: AclTokens;
  readonly oneTime: OneTimeTokens;
}

const UUID_LENGTH = 36;
const MALFORMED_ID = 'index error: UUID must be 36 characters';
const LISTED = ROW_TEXTS.cached(encodeAclTokenStub);
const BY_CREATION = creationOrder<AclToken>('created');

export class TokenHandlers implements RouteHandlers<ReturnType<typeof tokenContracts>> {
  readonly #deps: TokenHandlersDeps;

  constructor(deps: TokenHandlersDeps) {
    this.#deps = deps;
  }

  async listTokens(request: ApiRequest): Promise<Reply> {
    const list = listQuery(request.common);
    const prefix = list.prefix?.toLowerCase() ?? '';
    // Nomad: the index only accepts complete bytes.
    if (!/^[0-9a-f-]*$/.test(prefix) || prefix.replaceAll('-', '').length % 2 === 1) {
      throw aclError('ACL_TOKEN_PREFIX_INVALID', `index error: invalid prefix "${prefix}"`);
    }
    const read = await readRows(this.#deps.reads, request, [{ table: ACL_TOKENS, prefix }]);
    const options = { order: BY_CREATION, view: encodeAclTokenStub };
    const page = listSteps(read.value, ACL_TOKENS, { ...list, prefix }, options);
    return jsonList(request, read, shownAs(page, LISTED));
  }

  async readToken(request: ApiRequest): Promise<Reply> {
    const accessor = accessorOf(request);
    const caller = await resolveTokenLookupCaller(request);
    if (accessor.length !== UUID_LENGTH) throw aclError('ACL_TOKEN_LOOKUP_FAILED', MALFORMED_ID);
    const read = await readRows(this.#deps.reads, request, (snapshot) => tokenTargets(snapshot, accessor));
    const token = read.value.get(ACL_TOKENS, accessor);
    // Hides the existence of a token from unauthorized callers.
    if (!caller.acl.isManagement() && !(token !== undefined && isHolder(request, token))) {
      throw apiError('PERMISSION_DENIED');
    }
    if (token === undefined) throw aclError('ACL_TOKEN_UNKNOWN');
    return json(encodeAclToken(withRoleNames(read.value, token)), readHeaders(read));
  }

  async readOwnToken(request: ApiRequest): Promise<Reply> {
    const { token } = await resolveTokenLookupCaller(request);
    if (token === undefined) throw aclError('ACL_TOKEN_UNKNOWN');
    const read = await readRows(this.#deps.reads, request, (snapshot) => tokenTargets(snapshot, token.accessorId));
    // Built-in tokens have no row.
    const current = read.value.get(ACL_TOKENS, token.accessorId) ?? token;
    return json(encodeAclToken(withRoleNames(read.value, current)), readHeaders(read));
  }

  readonly createToken = this.#inOwningRegion(async (request) => this.#upsert(await TOKEN_BODY.read(request)));

  readonly updateToken = this.#inOwningRegion(async (request) => {
    const token = await TOKEN_BODY.read(request);
    if (token.accessorId !== accessorOf(request)) throw aclError('ACL_TOKEN_ACCESSOR_MISMATCH');
    return this.#upsert(token, hashParameter(request.query));
  });

  readonly deleteToken = this.#inOwningRegion(async (request) => {
    const accessor = accessorOf(request);
    if (accessor.length !== UUID_LENGTH) throw aclError('ACL_TOKEN_DELETE_FAILED', MALFORMED_ID);
    const { index } = await this.#deps.tokens.delete(accessor);
    return empty(200, writeHeaders(index));
  });

  async createOneTimeToken(request: ApiRequest): Promise<Reply> {
    if (request.token === undefined) throw aclError('ACL_TOKEN_LOOKUP_FAILED', 'missing secret id');
    const { token, nodeId } = await resolveKnownCaller(request);
    if (token === undefined || nodeId !== undefined) throw apiError('PERMISSION_DENIED');
    const { index, value } = await this.#deps.oneTime.create(token);
    return json({ Index: index, OneTimeToken: encodeOneTimeToken(value) }, writeHeaders(index));
  }

  async exchangeOneTimeToken(request: ApiRequest): Promise<Reply> {
    const { index, value } = await this.#deps.oneTime.exchange(await EXCHANGE_BODY.read(request));
    return json({ Index: index, Token: encodeAclToken(value) }, writeHeaders(index));
  }

  /** Global tokens belong to the authoritative region, local ones to the region where they are created. */
  #inOwningRegion(handle: (request: ApiRequest) => Promise<Reply>): ChoosingHandler<undefined> {
    return { choose: async (request) => ((await this.#isGlobal(request)) ? 'authoritative' : 'leader'), handle };
  }

  async #upsert(input: AclToken, hash?: string): Promise<Reply> {
    const { index, value } = await this.#deps.tokens.upsert(input, hash);
    return json(encodeAclToken(value), writeHeaders(index));
  }

  /** Whether a request concerns a global token: an existing token is looked up, a new one is read from the body. */
  async #isGlobal(request: ApiRequest): Promise<boolean> {
    const reader = this.#deps.state.snapshot();
    const stored = reader.get(ACL_TOKENS, accessorOf(request));
    if (stored !== undefined || request.method === 'DELETE') return stored?.isGlobal === true;
    const body = await request.body();
    return body.length > 0 && (await TOKEN_BODY.read(request)).isGlobal;
  }
}

const accessorOf = ({ path }: Pick<ApiRequest, 'path'>): string => path['accessor']?.toLowerCase() ?? '';

const isHolder = ({ token }: ApiRequest, { secretId }: AclToken): boolean =>
  token !== undefined && isSameDigest(secretDigest(token), secretDigest(secretId));

/** A token is shown with the current names of its roles. */
const tokenTargets = (reader: StateReader, key: string): readonly WatchTarget[] => [
  { table: ACL_TOKENS, key },
  ...(reader.get(ACL_TOKENS, key)?.roles ?? []).map(({ id }) => ({ table: ACL_ROLES, key: id })),
];
