/**
 * Shared with Steppe's other packages. Not a public API: it may change in any release.
 * @packageDocumentation
 */
export { AclGetPolicies, AclGetRoles, AclWhoAmI, AclWorkload } from '../acl-methods.js';
export { CLOCK_LEEWAY_MS, PublishedKeys } from '../published-keys.js';
