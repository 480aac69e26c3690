import { errorFactory, type ErrorTable } from '@steppe/http';

export const ACL_ERRORS = {
  ACL_DISABLED: { status: 400, text: 'ACL support disabled' },
  // No route throws it, but the table is exported.
  ACL_LATER: { status: 501, text: (what: string) => `${what} are not supported` },
  ACL_POLICY_UNKNOWN: { status: 404, text: 'ACL policy not found' },
  ACL_POLICY_NAME_MISSING: { status: 400, text: 'Missing Policy Name' },
  ACL_POLICY_NAME_MISMATCH: { status: 400, text: 'ACL policy name does not match request path' },
  ACL_TOKEN_UNKNOWN: { status: 404, text: 'ACL token not found' },
  ACL_LAST_MANAGEMENT_TOKEN: { status: 400 },
  ACL_TOKENS_UNKNOWN: { status: 400 },
  ACL_TOKEN_ACCESSOR_MISSING: { status: 400, text: 'Missing Token Accessor' },
  ACL_TOKEN_ACCESSOR_MISMATCH: { status: 400, text: 'ACL token accessor does not match request path' },
  ACL_TOKEN_LOOKUP_FAILED: {
    status: 500,
    text: (reason: string) => `acl token lookup failed: ${reason}`,
  },
  ACL_TOKEN_DELETE_FAILED: {
    status: 400,
    text: (reason: string) => `token lookup failed: acl token lookup failed: ${reason}`,
  },
  ACL_TOKEN_UNUSABLE: { status: 500, level: 'debug', text: (reason: string) => reason },
  ACL_TOKEN_PREFIX_INVALID: {
    status: 500,
    level: 'debug',
    text: (reason: string) => `acl token lookup failed: ${reason}`,
  },
  ACL_ONE_TIME_SECRET_MISSING: { status: 500, level: 'debug', text: 'one-time token lookup failed: missing secret' },
  ACL_ROLE_UNKNOWN: { status: 404, text: 'ACL role not found' },
  ACL_ROLE_GONE: { status: 500, level: 'debug' },
  ACL_ROLE_ID_MISSING: { status: 400, text: 'missing ACL role ID' },
  ACL_ROLE_NAME_MISSING: { status: 400, text: 'missing ACL role name' },
  ACL_ROLE_ID_MISMATCH: { status: 400, text: 'ACL role ID does not match request path' },
  ACL_ROLE_URI_INVALID: { status: 400, text: 'invalid URI' },
  ACL_BODY_INVALID: { status: 400, text: (reason: string) => `failed to decode request body: ${reason}` },
  ACL_EXPLAIN_INVALID: { status: 400, text: (reason: string) => reason },
  // Namespaces and nodes share this code, and a code can be in only one table.
  CAS_CONFLICT: { status: 409 },
} as const satisfies ErrorTable;

export const aclError = errorFactory(ACL_ERRORS);
