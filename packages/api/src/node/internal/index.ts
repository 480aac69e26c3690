/**
 * How Steppe's own clients connect through proxies. Not a public API.
 * @packageDocumentation
 */
export { createProxyAgent, PROXY_SCHEMES } from '../proxy.js';
export { connectionOptions } from '../connection-options.js';
export { NodeTransport } from '../node-transport.js';
