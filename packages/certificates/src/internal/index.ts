export type { AgentRole } from '../agent-names.js';
export { agentNames, isHost, namesIn } from '../agent-names.js';
export { newSerialNumber, openCa } from '../authority.js';
export { caPin, certificatesIn, issuerIn, pinnedCa } from '../bundle.js';
export { fileInEffect, replacementOf } from '../file-in-effect.js';
export type { JoinTokenParts } from '../join-token.js';
export { formatJoinToken, JOIN_TOKEN_BYTES, parseJoinToken } from '../join-token.js';
export { loadX509 } from '../load-x509.js';
export type { DistinguishedName } from '../x509.js';
