import type { AgentConfig } from '@steppe/config';
import type { HttpMethod } from '@steppe/http';
import { LEADER_OF_REGION } from '@steppe/http';
import { ANYTHING, listOf } from '@steppe/http/schema';
import { aclContract, failingAclRoute, MANAGEMENT_DENIED } from './acl-contract.js';
import { aclError } from './errors.js';

const WRITES: readonly HttpMethod[] = ['PUT', 'POST', 'DELETE'];

const EMPTY_LIST = {
  methods: ['GET'],
  describes: { blocks: true, reply: listOf(ANYTHING) },
  answeredBy: LEADER_OF_REGION,
} as const;

/** Parts of Nomad's ACL system that Steppe lacks. Lists are empty; other requests get a clear error, not a 404. */
export function unsupportedContracts(config: AgentConfig) {
  const unsupported = (path: string, feature: string, methods: readonly HttpMethod[] = ['GET', ...WRITES]) =>
    failingAclRoute(config, { path, methods, summary: `Not supported: ${feature}.` }, () =>
      aclError('ACL_LATER', feature),
    );
  return {
    listAuthMethods: aclContract(config, {
      ...EMPTY_LIST,
      path: '/v1/acl/auth-methods',
      summary: 'List auth methods; Steppe has none.',
      acl: undefined,
    }),
    writeAuthMethods: unsupported('/v1/acl/auth-methods', 'auth methods', WRITES),
    authMethod: unsupported('/v1/acl/auth-method', 'auth methods'),
    namedAuthMethod: unsupported('/v1/acl/auth-method/*', 'auth methods'),
    listBindingRules: aclContract(config, {
      ...EMPTY_LIST,
      path: '/v1/acl/binding-rules',
      summary: 'List binding rules; Steppe has none.',
      acl: MANAGEMENT_DENIED,
    }),
    writeBindingRules: unsupported('/v1/acl/binding-rules', 'binding rules', WRITES),
    bindingRule: unsupported('/v1/acl/binding-rule', 'binding rules'),
    namedBindingRule: unsupported('/v1/acl/binding-rule/*', 'binding rules'),
    oidc: unsupported('/v1/acl/oidc/*', 'OIDC logins'),
    login: unsupported('/v1/acl/login', 'JWT logins'),
  };
}
