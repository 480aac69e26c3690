import { encodeRules, parsePolicy } from '@steppe/acl';
import { encodeAclPolicy, encodeAclPolicyStub, isUuid, type AclPolicy } from '@steppe/domain';
import { apiError, empty, json, type ApiRequest, type Reply, type RouteHandlers } from '@steppe/http';
import { ownPolicyNames, type AclPolicies, type StateReads } from '@steppe/region/internal';
import { ACL_POLICIES, ACL_ROLES, ACL_TOKENS } from '@steppe/state/internal';
import { hashParameter } from '../shared/hash-parameter.js';
import { readHeaders } from '../shared/read-headers.js';
import { readRows } from '../shared/scheduling-reads.js';
import { resolveKnownCaller } from './callers.js';
import { aclError } from './errors.js';
import type { policyContracts } from './policy-contract.js';
import { POLICY_BODY } from './requests.js';
import { writeHeaders } from './write-headers.js';

interface PolicyHandlersDeps {
  readonly aclEnabled: boolean;
  readonly reads: StateReads;
  readonly policies: AclPolicies;
}

export class PolicyHandlers implements RouteHandlers<ReturnType<typeof policyContracts>> {
  readonly #deps: PolicyHandlersDeps;

  constructor(deps: PolicyHandlersDeps) {
    this.#deps = deps;
  }

  async listPolicies(request: ApiRequest): Promise<Reply> {
    return this.#list(request, []);
  }

  async listOwnPolicies(request: ApiRequest): Promise<Reply> {
    if (request.token === undefined) throw apiError('PERMISSION_DENIED');
    if (!this.#deps.aclEnabled) {
      throw isUuid(request.token.reveal()) ? aclError('ACL_DISABLED') : apiError('PERMISSION_DENIED');
    }
    // Nomad: a workload has no policies here.
    if ((await resolveKnownCaller(request)).token === undefined) throw apiError('PERMISSION_DENIED');
    return this.#list(request, null);
  }

  async readPolicy(request: ApiRequest): Promise<Reply> {
    const name = nameOf(request);
    await resolveKnownCaller(request);
    const read = await readRows(this.#deps.reads, request, [{ table: ACL_POLICIES, key: name }]);
    const caller = await resolveKnownCaller(request);
    const policy = read.value.get(ACL_POLICIES, name);
    const isOwn = caller.acl.isManagement() || name === 'anonymous' || caller.token?.policies.includes(name) === true;
    // A policy that comes from a role only counts while it exists.
    const isOfRole = policy !== undefined && ownPolicyNames(caller, read.value).has(name);
    if (!isOwn && !isOfRole) throw apiError('PERMISSION_DENIED');
    if (policy === undefined) throw aclError('ACL_POLICY_UNKNOWN');
    return json(encodeAclPolicy(policy, rulesOf(policy)), readHeaders(read));
  }

  async upsertPolicy(request: ApiRequest): Promise<Reply> {
    const policy = await POLICY_BODY.read(request);
    if (policy.name !== nameOf(request)) throw aclError('ACL_POLICY_NAME_MISMATCH');
    const { index } = await this.#deps.policies.upsert(policy, hashParameter(request.query));
    return empty(200, writeHeaders(index));
  }

  async deletePolicy(request: ApiRequest): Promise<Reply> {
    const { index } = await this.#deps.policies.delete(nameOf(request));
    return empty(200, writeHeaders(index));
  }

  /** @param none - the value returned if there are no policies */
  async #list(request: ApiRequest, none: readonly [] | null): Promise<Reply> {
    const { prefix } = request.common;
    const { acl, token } = await resolveKnownCaller(request);
    // Other callers see only the policies of their token and its roles.
    const grants = acl.isManagement()
      ? []
      : [{ table: ACL_ROLES }, { table: ACL_TOKENS, key: token?.accessorId ?? '' }];
    const read = await readRows(this.#deps.reads, request, [{ table: ACL_POLICIES, prefix }, ...grants]);
    // Resolves the caller again, because its token may have expired during the wait.
    const caller = await resolveKnownCaller(request);
    const own = caller.acl.isManagement() ? undefined : ownPolicyNames(caller, read.value);
    const stubs = Array.from(read.value.range(ACL_POLICIES, { prefix }))
      .filter(({ name }) => own?.has(name) !== false)
      .map(encodeAclPolicyStub);
    return json(stubs.length === 0 ? none : stubs, readHeaders(read));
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
