/**
 * How Steppe's own clients read errors and find proxies. Not a public API.
 * @packageDocumentation
 */
export { createProxyAgent, proxyOf } from '../node/proxy.js';
export { isRefusal, statusOf } from './is-refusal.js';
export { unlessDenied, unlessMissing } from './optional-replies.js';
export { sendSteppeOnly } from './steppe-only.js';
