/**
 * Outgoing HTTP requests. Not a public API. A separate entry, because it loads `node:https` and `@steppe/api` bundles it.
 * @packageDocumentation
 */
export { certificateFault, expiredOn, timestamp } from '../tls/certificate-fault.js';
export { clientTls, proxyTls } from '../tls/client-tls.js';
export { chooseProxy } from './choose-proxy.js';
export { httpRequest, openHttpRequest, readBody } from './http-request.js';
export type { HttpReply, HttpRequest } from './http-request.js';
