/**
 * Shared with Steppe's other packages. Not a public API: it may change in any release.
 * @packageDocumentation
 */
export { ConsulClient } from '../client/consul-client.js';
export { readConsul, statusIn } from '../client/read-consul.js';
