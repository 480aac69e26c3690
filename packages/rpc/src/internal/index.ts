/**
 * Shared with Steppe's other packages. Not a public API: it may change in any release.
 * @packageDocumentation
 */
export { MAX_KEYS } from '../handshake/challenge.js';
export { deriveClientKey } from '../handshake/client-key.js';
export { PeerTrust } from '../handshake/peer-trust.js';
export { fleetMethod } from '../method/fleet-method.js';
export { checkCertificateNames } from '../handshake/peer-certificate.js';
