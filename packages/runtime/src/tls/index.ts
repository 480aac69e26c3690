/**
 * The CAs that Steppe's TLS clients trust. Not a public API. A separate entry, because it loads `node:tls`.
 * @packageDocumentation
 */
export { certificateFault, expiredOn, timestamp } from './certificate-fault.js';
export { clientTls, proxyTls, trustSystemByDefault, withTrustProblems } from './client-tls.js';
export { readClientTls } from './client-tls-files.js';
export { allowPartialChains, trustAnchors } from './trust-anchors.js';
export { TRUST_VARIABLES } from './trusted-cas.js';
