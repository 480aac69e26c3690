import type { CommandGroup } from '../shared/command-group.js';
import { objectKind } from '../shared/object-kind.js';

export const ACL_GROUP: CommandGroup = {
  synopses: {
    acl: 'manage tokens, roles and policies',
    'acl auth-method': 'manage the identity providers for logins',
    'acl binding-rule': 'manage what logins are granted',
    'acl policy': 'manage policies',
    'acl role': 'manage roles',
    'acl token': 'manage tokens',
  },
  commands: [
    {
      name: 'acl auth-method create',
      synopsis: 'create an auth method',
      load: async () => (await import('./acl-auth-method.js')).aclAuthMethodCreate,
    },
    {
      name: 'acl auth-method delete',
      synopsis: 'delete an auth method',
      load: async () => (await import('./acl-auth-method.js')).aclAuthMethodDelete,
    },
    {
      name: 'acl auth-method info',
      synopsis: 'show an auth method',
      load: async () => (await import('./acl-auth-method.js')).aclAuthMethodInfo,
    },
    {
      name: 'acl auth-method list',
      synopsis: 'list auth methods',
      load: async () => (await import('./acl-auth-method.js')).aclAuthMethodList,
    },
    {
      name: 'acl auth-method update',
      synopsis: 'update an auth method',
      load: async () => (await import('./acl-auth-method.js')).aclAuthMethodUpdate,
    },
    {
      name: 'acl binding-rule create',
      synopsis: 'create a binding rule',
      load: async () => (await import('./acl-binding-rule.js')).aclBindingRuleCreate,
    },
    {
      name: 'acl binding-rule delete',
      synopsis: 'delete a binding rule',
      load: async () => (await import('./acl-binding-rule.js')).aclBindingRuleDelete,
    },
    {
      name: 'acl binding-rule info',
      synopsis: 'show a binding rule',
      load: async () => (await import('./acl-binding-rule.js')).aclBindingRuleInfo,
    },
    {
      name: 'acl binding-rule list',
      synopsis: 'list binding rules',
      load: async () => (await import('./acl-binding-rule.js')).aclBindingRuleList,
    },
    {
      name: 'acl binding-rule update',
      synopsis: 'update a binding rule',
      load: async () => (await import('./acl-binding-rule.js')).aclBindingRuleUpdate,
    },
    {
      name: 'acl bootstrap',
      synopsis: 'create the first management token',
      load: async () => (await import('./acl-bootstrap.js')).aclBootstrap,
    },
    {
      name: 'acl explain',
      synopsis: 'explain why an operation is allowed or denied',
      load: async () => (await import('./acl-explain.js')).aclExplain,
    },
    {
      name: 'acl policy apply',
      synopsis: 'create or replace a policy',
      load: async () => (await import('./acl-policy.js')).aclPolicyApply,
    },
    {
      name: 'acl policy delete',
      synopsis: 'delete a policy',
      load: async () => (await import('./acl-policy.js')).aclPolicyDelete,
    },
    {
      name: 'acl policy info',
      synopsis: 'show a policy',
      load: async () => (await import('./acl-policy.js')).aclPolicyInfo,
    },
    {
      name: 'acl policy list',
      synopsis: 'list policies',
      load: async () => (await import('./acl-policy.js')).aclPolicyList,
    },
    {
      name: 'acl policy self',
      synopsis: 'show the policies of your token',
      load: async () => (await import('./acl-policy.js')).aclPolicySelf,
    },
    {
      name: 'acl role create',
      synopsis: 'create a role',
      load: async () => (await import('./acl-role.js')).aclRoleCreate,
    },
    {
      name: 'acl role delete',
      synopsis: 'delete a role',
      load: async () => (await import('./acl-role.js')).aclRoleDelete,
    },
    {
      name: 'acl role info',
      synopsis: 'show a role',
      load: async () => (await import('./acl-role.js')).aclRoleInfo,
    },
    {
      name: 'acl role list',
      synopsis: 'list roles',
      load: async () => (await import('./acl-role.js')).aclRoleList,
    },
    {
      name: 'acl role update',
      synopsis: 'update a role',
      load: async () => (await import('./acl-role.js')).aclRoleUpdate,
    },
    {
      name: 'acl token create',
      synopsis: 'create a token',
      load: async () => (await import('./acl-token.js')).aclTokenCreate,
    },
    {
      name: 'acl token delete',
      synopsis: 'delete a token',
      load: async () => (await import('./acl-token.js')).aclTokenDelete,
    },
    {
      name: 'acl token info',
      synopsis: 'show a token',
      load: async () => (await import('./acl-token.js')).aclTokenInfo,
    },
    {
      name: 'acl token list',
      synopsis: 'list tokens',
      load: async () => (await import('./acl-token.js')).aclTokenList,
    },
    {
      name: 'acl token self',
      synopsis: 'show your token',
      load: async () => (await import('./acl-token.js')).aclTokenSelf,
    },
    {
      name: 'acl token update',
      synopsis: 'update a token',
      load: async () => (await import('./acl-token.js')).aclTokenUpdate,
    },
  ],
  kinds: [
    objectKind({
      name: 'accessor',
      isUuid: true,
      list: (client, query, options) => client.page('/v1/acl/tokens', query, options),
      names: (tokens) => tokens.map(({ AccessorID }) => AccessorID),
    }),
    objectKind({
      name: 'auth method',
      isUuid: false,
      list: (client, _, options) => client.page('/v1/acl/auth-methods', {}, options),
      names: (methods) => methods.map(({ Name }) => Name),
    }),
    objectKind({
      name: 'binding rule',
      isUuid: true,
      list: (client, _, options) => client.page('/v1/acl/binding-rules', {}, options),
      names: (rules) => rules.map(({ ID }) => ID),
    }),
    objectKind({
      name: 'policy',
      isUuid: false,
      list: (client, query, options) => client.page('/v1/acl/policies', query, options),
      names: (policies) => policies.map(({ Name }) => Name),
    }),
    objectKind({
      name: 'role',
      isUuid: true,
      list: (client, query, options) => client.page('/v1/acl/roles', query, options),
      names: (roles) => roles.map(({ ID }) => ID),
    }),
  ],
};
