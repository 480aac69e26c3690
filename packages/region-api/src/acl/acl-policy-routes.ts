import { encodeRules, parsePolicy } from '@steppe/acl';
import type { AclPolicy } from '@steppe/domain';
import { decodeAclPolicy, encodeAclPolicy, encodeAclPolicyStub, isUuid } from '@steppe/domain';
import type { ApiRequest, HttpRouteContribution, Reply } from '@steppe/http';
import { apiError, AUTHORITATIVE, defineRoute, empty, json, jsonBody, LEADER_OF_REGION } from '@steppe/http';
import { listOf, orNull, PREFIX } from '@steppe/http/schema';
import type { AclPolicies, StateReads } from '@steppe/region';
import { ownPolicyNames } from '@steppe/region';
import { ACL_POLICIES, ACL_ROLES } from '@steppe/state';
import { readHeaders } from '../shared/read-headers.js';
import { blockingReadOptions } from '../shared/read-options.js';
import type { AclRouteContext } from './acl-route.js';
import { defineAclRoute, knownCaller, MANAGEMENT_DENIED, writeHeaders } from './acl-route.js';
import { aclError } from './errors.js';
import { ACL_POLICY, ACL_POLICY_REQUEST, ACL_POLICY_STUB } from './schemas.js';

export interface AclPolicyRoutesDeps {
  readonly reads: () => StateReads;
  readonly policies: () => AclPolicies;
}

const TABLES = [{ table: ACL_POLICIES }, { table: ACL_ROLES }];

/** `/v1/acl/policies` and `/v1/acl/policy/:name`. Callers can read the policies that they have. */
export class AclPolicyRoutes implements HttpRouteContribution {
  readonly routes;
  readonly #context: AclRouteContext;
  readonly #deps: AclPolicyRoutesDeps;

  constructor(context: AclRouteContext, deps: AclPolicyRoutesDeps) {
    this.#context = context;
    this.#deps = deps;
    this.routes = [
      defineAclRoute(context, {
        path: '/v1/acl/policies',
        methods: ['GET'],
        summary: 'List policies without rules: all for management tokens, otherwise those of the caller.',
        describes: { query: PREFIX, blocks: true, reply: listOf(ACL_POLICY_STUB) },
        answeredBy: LEADER_OF_REGION,
        acl: undefined,
        handle: (request) => this.#list(request, []),
      }),
      defineRoute({
        path: '/v1/acl/policy/self',
        methods: ['GET'],
        summary: 'List the policies of the caller without rules.',
        describes: { query: PREFIX, blocks: true, reply: orNull(listOf(ACL_POLICY_STUB)) },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: undefined,
        handle: (request) => this.#ownPolicies(request),
      }),
      defineAclRoute(context, {
        path: '/v1/acl/policy/:name',
        methods: ['GET'],
        summary: 'Read a policy with its rules.',
        describes: { blocks: true, reply: ACL_POLICY },
        answeredBy: LEADER_OF_REGION,
        acl: undefined,
        handle: (request) => this.#one(request),
      }),
      defineAclRoute(context, {
        path: '/v1/acl/policy/:name',
        methods: ['PUT', 'POST'],
        summary: 'Add or replace a policy.',
        describes: { body: ACL_POLICY_REQUEST },
        answeredBy: AUTHORITATIVE,
        acl: MANAGEMENT_DENIED,
        handle: async (request) => {
          const policy = decodeAclPolicy(jsonBody(await request.body()));
          if (policy.name !== nameOf(request)) throw aclError('ACL_POLICY_NAME_MISMATCH');
          const { index } = await deps.policies().upsert(policy);
          return empty(200, writeHeaders(index));
        },
      }),
      defineAclRoute(context, {
        path: '/v1/acl/policy/:name',
        methods: ['DELETE'],
        summary: 'Delete a policy.',
        describes: {},
        answeredBy: AUTHORITATIVE,
        acl: MANAGEMENT_DENIED,
        handle: async (request) => {
          const { index } = await deps.policies().delete(nameOf(request));
          return empty(200, writeHeaders(index));
        },
      }),
      defineAclRoute(context, {
        path: '/v1/acl/policy/',
        methods: ['GET', 'PUT', 'POST', 'DELETE'],
        summary: 'Report a missing policy name.',
        describes: { isRefused: true },
        acl: undefined,
        handle: () => {
          throw aclError('ACL_POLICY_NAME_MISSING');
        },
      }),
    ];
  }

  /** @param none - the value returned if there are no policies */
  async #list(request: ApiRequest, none: readonly [] | null): Promise<Reply> {
    const { prefix } = request.common;
    await knownCaller(request);
    const read = await this.#deps.reads().read(TABLES, blockingReadOptions(request), (snapshot) => ({
      index: Math.max(snapshot.tableIndex(ACL_POLICIES), snapshot.tableIndex(ACL_ROLES)),
      value: snapshot,
    }));
    // Resolves the caller again, because its token may have expired during the wait.
    const caller = await knownCaller(request);
    const own = caller.acl.isManagement() ? undefined : ownPolicyNames(caller, read.value);
    const stubs = Array.from(read.value.range(ACL_POLICIES, { prefix }))
      .filter(({ name }) => own?.has(name) !== false)
      .map(encodeAclPolicyStub);
    return json(stubs.length === 0 ? none : stubs, readHeaders(read));
  }

  async #ownPolicies(request: ApiRequest): Promise<Reply> {
    // Nomad: a credential that is not a UUID belongs to a workload, which has no policies here.
    if (request.token === undefined || !isUuid(request.token.reveal())) throw apiError('PERMISSION_DENIED');
    if (!this.#context.aclEnabled) throw aclError('ACL_DISABLED');
    return this.#list(request, null);
  }

  async #one(request: ApiRequest): Promise<Reply> {
    const name = nameOf(request);
    const key = { table: ACL_POLICIES, key: name };
    await knownCaller(request);
    const read = await this.#deps.reads().read(key, blockingReadOptions(request), (snapshot) => ({
      index: snapshot.get(ACL_POLICIES, name)?.modifyIndex ?? snapshot.tableIndex(ACL_POLICIES),
      value: snapshot,
    }));
    const caller = await knownCaller(request);
    const policy = read.value.get(ACL_POLICIES, name);
    const isOwn = caller.acl.isManagement() || name === 'anonymous' || caller.token?.policies.includes(name) === true;
    // A policy that comes from a role only counts while it exists.
    const isOfRole = policy !== undefined && ownPolicyNames(caller, read.value).has(name);
    if (!isOwn && !isOfRole) throw apiError('PERMISSION_DENIED');
    if (policy === undefined) throw aclError('ACL_POLICY_UNKNOWN');
    return json(encodeAclPolicy(policy, rulesOf(policy)), readHeaders(read));
  }
}

const nameOf = ({ path }: Pick<ApiRequest, 'path'>): string => path['name'] ?? '';

/** The rules as data; `null` if they can no longer be parsed. */
function rulesOf({ rules }: AclPolicy): unknown {
  try {
    return encodeRules(parsePolicy(rules));
  } catch {
    return null;
  }
}
