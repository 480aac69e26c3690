/**
 * How Steppe's own clients find proxies. Not a public API.
 * @packageDocumentation
 */
export { createProxyAgent, proxyOf } from '../proxy.js';
