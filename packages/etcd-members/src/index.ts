/**
 * The etcd members that the servers of a region run themselves.
 * @packageDocumentation
 */
export { createMemberState } from './region/create-member-state.js';
export type { MemberStateOptions, MemberStateSources } from './region/create-member-state.js';
export type { MembershipRules } from './region/next-change.js';
export { clusterTls } from './certificates/cluster-certificate.js';
export type { TunnelTls } from './supervisor/supervisor-messages.js';
export type { KnownServer } from './member/known-server.js';
export { RecoveryRequest } from './member/recovery-request.js';
export type { RecoveryAnswer } from './member/recovery-request.js';
