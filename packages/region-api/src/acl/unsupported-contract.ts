import type { AgentConfig } from '@steppe/config';
import { failingAclRoute } from './acl-contract.js';
import { aclError } from './errors.js';

/** Parts of Nomad's ACL system that Steppe lacks. Requests get a clear error, not a 404. */
export function unsupportedContracts(config: AgentConfig) {
  const unsupported = (path: string, feature: string) =>
    failingAclRoute(
      config,
      { path, methods: ['GET', 'PUT', 'POST', 'DELETE'], summary: `Not supported: ${feature}.` },
      () => aclError('ACL_LATER', feature),
    );
  return {
    oidc: unsupported('/v1/acl/oidc/*', 'OIDC logins'),
    login: unsupported('/v1/acl/login', 'JWT logins'),
  };
}
