import { goQuote } from '@steppe/values';

export const AUTH_METHOD_ERROR_TEXTS = {
  ACL_AUTH_METHOD_CHANGED: (name: string) => `auth method ${goQuote(name)} changed during the login: try again`,
  ACL_AUTH_METHOD_GONE: 'ACL auth method not found',
  ACL_AUTH_METHOD_UNREADABLE: (name: string) =>
    `the secrets of auth method ${goQuote(name)} cannot be decrypted: write its Config again, with the secrets`,
  ACL_BINDING_FAILED: (reason: string) => reason,
  ACL_BINDING_RULE_GONE: 'ACL binding rule not found',
  ACL_NO_BINDINGS: 'no role or policy bindings matched',
  ACL_TOO_MANY_LOGINS: (who: string, limit: string) =>
    `${who} has reached the limit of ${limit}: reuse a token, delete some, or wait until they expire`,
  ACL_TOO_MANY_TOKENS: (limit: number) => `no login is possible while the region has ${limit} ACL tokens or more`,
} as const;
