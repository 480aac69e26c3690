/**
 * Shared with Steppe's other packages. Not a public API: it may change in any release.
 * @packageDocumentation
 */
export { causeOf, VaultRefusal } from '../connection/vault-api.js';
export type { VaultApi, VaultRequest } from '../connection/vault-api.js';
export { VaultClient } from '../connection/vault-client.js';
