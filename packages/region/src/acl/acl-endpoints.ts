import type { ResolvedCaller, TokenResolver } from '@steppe/acl';
import { policiesOfWorkload, TokenReference } from '@steppe/acl/internal';
import { encodeAclPolicy, encodeAclRole, encodeAclToken } from '@steppe/domain';
import { AclGetPolicies, AclGetRoles, AclWhoAmI, AclWorkload } from '@steppe/region-client/internal';
import { rpcEndpoint, type RpcContribution, type RpcEndpoint } from '@steppe/rpc';
import type { StateStore } from '@steppe/state';
import { ACL_ROLES } from '@steppe/state/internal';
import { Secret } from '@steppe/values';
import { regionError } from '../errors.js';
import { ownPolicyNames, ownRoleIds } from './own-rights.js';
import { attachablePolicies, policyNamed } from './stored-policies.js';

/** Resolves tokens, policies and roles for client agents. Any server can respond, from its copy of the state. */
export class AclEndpoints implements RpcContribution {
  readonly endpoints: readonly RpcEndpoint[];

  constructor({ resolver, state }: { readonly resolver: TokenResolver; readonly state: StateStore }) {
    const callerOf = async (secretId: string): Promise<ResolvedCaller> =>
      resolver.resolve(secretId === '' ? undefined : TokenReference.orSecret(secretId));
    this.endpoints = [
      rpcEndpoint(AclWhoAmI, async ({ secretId }) => {
        const { token } = await callerOf(secretId);
        // The caller either already has the secret or must not learn it.
        return { token: token === undefined ? null : encodeAclToken({ ...token, secretId: new Secret('') }) };
      }),
      rpcEndpoint(AclWorkload, async ({ secretId }) => {
        const { workload } = await callerOf(secretId);
        if (workload === undefined) throw regionError('PERMISSION_DENIED');
        const policies = policiesOfWorkload(workload, attachablePolicies(state.snapshot()));
        return { workload, policies: policies.map((policy) => encodeAclPolicy(policy)) };
      }),
      rpcEndpoint(AclGetPolicies, async ({ secretId, names }) => {
        const caller = await callerOf(secretId);
        const snapshot = state.snapshot();
        requireOwn(names, ownPolicyNames(caller, snapshot));
        const policies = names.map((name) => policyNamed(snapshot, name)).filter((policy) => policy !== undefined);
        return { policies: policies.map((policy) => encodeAclPolicy(policy)) };
      }),
      rpcEndpoint(AclGetRoles, async ({ secretId, ids }) => {
        const caller = await callerOf(secretId);
        requireOwn(ids, ownRoleIds(caller));
        const snapshot = state.snapshot();
        return {
          roles: ids
            .map((id) => snapshot.get(ACL_ROLES, id))
            .filter((role) => role !== undefined)
            .map(encodeAclRole),
        };
      }),
    ];
  }
}

/** Management tokens are no exception: nodes never need their policies. @throws PERMISSION_DENIED */
function requireOwn(asked: readonly string[], own: ReadonlySet<string>): void {
  if (!asked.every((name) => own.has(name))) throw regionError('PERMISSION_DENIED');
}
