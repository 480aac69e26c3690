/** What servers, nodes and the command line share about CSI. Not a public API. */
export { CSI_CALL_TIMEOUT_MS, CSI_REPLIES, isPermanentCsiFailure } from './calls.js';
export type {
  CsiCall,
  CsiCapability,
  CsiClaimReply,
  CsiFailure,
  CsiGrant,
  CsiMethod,
  CsiReply,
  CsiRequests,
  CsiResult,
} from './calls.js';
export { claimsConflict, hasReadOnlyFlag, isSingleNodeMode, isWriteClaim, type CsiClaim } from './claim.js';
export { CSI_CONTROLLER_PLUGIN, CSI_NODE_PLUGIN } from './plugin-instance.js';
export type { CsiControllerPlugin, CsiNodePlugin } from './plugin-instance.js';
export { CSI_SNAPSHOTS_WIRE, CSI_VOLUMES_WIRE, REDACTED_MOUNT_FLAGS } from './requests.js';
export { CSI_TOPOLOGY_WIRE, CSI_VOLUME_SPEC_WIRE, type CsiVolumeSpec } from './volume.js';
