/**
 * Shared with Steppe's other packages. Not a public API.
 * @packageDocumentation
 */
export { findEtcd } from '../member/etcd-program.js';
export { MemberStateFile } from '../member/member-state-file.js';
export { OLDEST_ETCD } from '../versions/oldest-etcd.js';
