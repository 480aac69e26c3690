/**
 * Client for agents that need more than a browser has: Unix sockets, certificates, proxies, and WebSockets in all versions of
 * Node.
 * @packageDocumentation
 */
export type { ConnectionOptions } from './connection-options.js';
export { createClient } from './create-client.js';
export type { Environment } from './proxy.js';
