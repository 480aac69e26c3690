import type { AgentConfig } from '@steppe/config';
import { defineContract, defineRoute, type AclRule, type AnyHttpRoute, type RouteContract } from '@steppe/http';
import { aclError } from './errors.js';

/** Requires a management token; every other token gets `Permission denied`, whatever the reason. */
export const MANAGEMENT_DENIED: AclRule = { requires: ['Mgmt'], tokenErrors: 'denied' };

type AclContract = Omit<RouteContract<undefined>, 'parameters' | 'validateFirst' | 'commonParameters'>;

/** Defines a route that requires ACLs to be enabled, which is checked before the caller is. */
export function aclContract({ acl }: AgentConfig, contract: AclContract): RouteContract<undefined> {
  return defineContract({
    ...contract,
    commonParameters: true,
    validateFirst: true,
    parameters: (): undefined => {
      if (acl.enabled !== true) throw aclError('ACL_DISABLED');
    },
  });
}

/** Defines a route that always fails: with `ACL_DISABLED`, or else with the given error. */
export function failingAclRoute(
  config: AgentConfig,
  contract: Pick<AclContract, 'path' | 'methods' | 'summary'>,
  error: () => Error,
): AnyHttpRoute {
  return defineRoute({
    ...aclContract(config, { ...contract, describes: { isRefused: true }, acl: undefined }),
    handle: () => {
      throw error();
    },
  });
}
