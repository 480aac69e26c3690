/**
 * Shared with Steppe's other packages. Not a public API: it may change in any release.
 * @packageDocumentation
 */
export { ACL_ERRORS } from '../acl/errors.js';
export { AppReverter, type AppRevert, type RevertCaller, type SubmittedRevert } from '../apps/app-reverter.js';
export { CaRotation } from '../ca/ca-rotation.js';
export type { CaReport, Rotation } from '../ca/server-ca.js';
export { ROTATION, ServerCa } from '../ca/server-ca.js';
export { ServerChanges } from '../servers/server-changes.js';
export { LocalClusterView } from '../shared/local-cluster-view.js';
export { Enrollment } from '../join/enrollment.js';
export { JoinEndpoints } from '../join/join-endpoints.js';
export { JoinStatus } from '../join/join-status.js';
export { UploadPeers } from '../shared/tokens.js';
export { RESOURCE_MODULES } from '../resources.js';
