import type { CommandEntry } from '../dispatch/command-entry.js';

/** Commands for tokens, roles and policies. */
export const ACL_COMMANDS: readonly CommandEntry[] = (
  [
    [
      'bootstrap',
      'create the first management token',
      async () => (await import('../acl/acl-bootstrap.js')).aclBootstrap,
    ],
    [
      'explain',
      'explain why an operation is allowed or denied',
      async () => (await import('../acl/acl-explain.js')).aclExplain,
    ],
    ['policy apply', 'create or replace a policy', async () => (await import('../acl/acl-policy.js')).aclPolicyApply],
    ['policy delete', 'delete a policy', async () => (await import('../acl/acl-policy.js')).aclPolicyDelete],
    ['policy info', 'show a policy', async () => (await import('../acl/acl-policy.js')).aclPolicyInfo],
    ['policy list', 'list policies', async () => (await import('../acl/acl-policy.js')).aclPolicyList],
    [
      'policy self',
      'show the policies of your token',
      async () => (await import('../acl/acl-policy.js')).aclPolicySelf,
    ],
    ['role create', 'create a role', async () => (await import('../acl/acl-role.js')).aclRoleCreate],
    ['role delete', 'delete a role', async () => (await import('../acl/acl-role.js')).aclRoleDelete],
    ['role info', 'show a role', async () => (await import('../acl/acl-role.js')).aclRoleInfo],
    ['role list', 'list roles', async () => (await import('../acl/acl-role.js')).aclRoleList],
    ['role update', 'update a role', async () => (await import('../acl/acl-role.js')).aclRoleUpdate],
    ['token create', 'create a token', async () => (await import('../acl/acl-token.js')).aclTokenCreate],
    ['token delete', 'delete a token', async () => (await import('../acl/acl-token.js')).aclTokenDelete],
    ['token info', 'show a token', async () => (await import('../acl/acl-token.js')).aclTokenInfo],
    ['token list', 'list tokens', async () => (await import('../acl/acl-token.js')).aclTokenList],
    ['token self', 'show your token', async () => (await import('../acl/acl-token.js')).aclTokenSelf],
    ['token update', 'update a token', async () => (await import('../acl/acl-token.js')).aclTokenUpdate],
  ] as const
).map(([name, synopsis, load]) => ({ name: `acl ${name}`, synopsis, load }));
