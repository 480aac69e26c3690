import { errorFactory, type ErrorTable } from '@steppe/http';

export const AUTH_METHOD_ERRORS = {
  ACL_AUTH_METHOD_CHANGED: { status: 409 },
  ACL_AUTH_METHOD_GONE: { status: 500, level: 'debug' },
  ACL_AUTH_METHOD_NAME_MISMATCH: { status: 400, text: 'ACL auth-method name does not match request path' },
  ACL_AUTH_METHOD_NAME_MISSING: { status: 400, text: 'missing ACL auth-method name' },
  ACL_AUTH_METHOD_UNKNOWN: { status: 404, text: 'ACL auth-method not found' },
  ACL_AUTH_METHOD_UNREADABLE: { status: 500 },
  ACL_BINDING_FAILED: { status: 500 },
  ACL_BINDING_RULE_GONE: { status: 500, level: 'debug' },
  ACL_BINDING_RULE_ID_MISMATCH: { status: 400, text: 'ACL binding rule ID does not match request path' },
  ACL_BINDING_RULE_ID_MISSING: { status: 400, text: 'missing ACL binding rule ID' },
  ACL_BINDING_RULE_UNKNOWN: { status: 404, text: 'ACL binding rule not found' },
  ACL_NO_BINDINGS: { status: 400 },
  ACL_TOO_MANY_LOGINS: { status: 429 },
  ACL_TOO_MANY_TOKENS: { status: 429 },
} as const satisfies ErrorTable;

export const authMethodError = errorFactory(AUTH_METHOD_ERRORS);
