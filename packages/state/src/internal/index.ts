/**
 * Shared with Steppe's other packages. Not a public API: it may change in any release.
 * @packageDocumentation
 */
export {
  ACL_BOOTSTRAP,
  ACL_BOOTSTRAP_KEY,
  ACL_POLICIES,
  ACL_ROLES,
  ACL_TOKENS,
  ONE_TIME_TOKENS,
  UNREADABLE_POLICY,
} from '../tables/acl.js';
export { ALLOC_TOMBSTONES, tombstoneOrder } from '../tables/alloc-tombstones.js';
export { FORMER_NODES } from '../tables/former-nodes.js';
export type { Exposure, NodeEviction } from '../tables/node-evictions.js';
export { NODE_EVICTIONS } from '../tables/node-evictions.js';
export type { JoinToken } from '../tables/join-tokens.js';
export { JOIN_TOKENS } from '../tables/join-tokens.js';
export type { RegionIdentity } from '../tables/region-identity.js';
export { MACHINES } from '../tables/machines.js';
export type { MachineRecord } from '../tables/machines.js';
export { REGION_IDENTITY, REGION_IDENTITY_KEY } from '../tables/region-identity.js';
export type { RestartSlot } from '../tables/restart-slots.js';
export { RESTART_SLOTS } from '../tables/restart-slots.js';
export { protectedSigningKeys } from '../tables/protected-signing-keys.js';
export { scanSnapshot } from '../snapshot/scan-snapshot.js';
export { mutationBytes } from '../change/commit.js';
export { creationOrder, listSteps, modificationOrder, pageSteps, writtenIndex } from '../query/list.js';
export { parseFilter } from '../query/filter-parser.js';
export type { FilterNode } from '../query/filter-parser.js';
export type { AuthMethodRow } from '../tables/auth-methods.js';
export { AUTH_METHODS, BINDING_RULES } from '../tables/auth-methods.js';
export type { ImportRecord } from '../tables/imports.js';
export { IMPORT_RECORDS, importKey } from '../tables/imports.js';
export { SERVICE_EXISTENCE, SERVICE_INSTANCES, serviceKey, SERVICES } from '../tables/services.js';
export { checkedJsonCodec } from '../table/checked-json-codec.js';
export { NODE_SECRETS, NODES, staticVolumesOf } from '../tables/nodes.js';
export { orphanedTables } from '../store/orphaned-tables.js';
export { uploadKey, UPLOADS, type UploadRow } from '../tables/uploads.js';
export {
  csiPluginIdsOf,
  dispatchKey,
  JOB_SUBMISSIONS,
  jobKey,
  jobVersionKey,
  SCALING_EVENTS,
  scalingEventsKey,
} from '../tables/jobs.js';
export {
  CSI_ATTACHERS,
  CSI_ATTACHMENTS,
  CSI_VOLUMES,
  csiAttachmentKey,
  csiRivalsValue,
  csiVolumeKey,
} from '../tables/csi.js';
export type { CsiAttachmentRow, CsiVolumeRow } from '../tables/csi.js';
export { defineRenamedTable } from '../table/renamed-table.js';
export {
  APP_CONTENTS,
  APPS,
  DOMAIN_OWNERS,
  type AppRecord,
  type StoredCronTask,
  type StoredRelease,
} from '../tables/apps.js';
export { CRASHES, type CrashRecord } from '../tables/crashes.js';
export { EtcdMembership } from '../engine/etcd/etcd-membership.js';
export type { EtcdMember, EtcdMemberStatus } from '../engine/etcd/etcd-membership.js';
export { storagePeerNeeded } from '../leadership/storage-peers.js';
export { imageOf, imagePieces } from '../store/state-image.js';
export type { ImagePiece } from '../store/state-image.js';
export { readRow } from '../table/table.js';
export { ALLOCATIONS } from '../tables/allocations.js';
export { AUTOPILOT_CONFIGURATION, AUTOPILOT_CONFIGURATION_KEY } from '../tables/autopilot.js';
export { DEPLOYMENTS } from '../tables/deployments.js';
export { JOB_CHILDREN, PERIODIC_LAUNCHES } from '../tables/launches.js';
export type { JobChildrenRow, PeriodicLaunchRow } from '../tables/launches.js';
export { SCALING_POLICIES } from '../tables/scaling-policies.js';
export { NAMESPACES, NODE_POOLS, SCHEDULER_CONFIGURATION, SCHEDULER_CONFIGURATION_KEY } from '../tables/scheduling.js';
export type { ServiceRow } from '../tables/services.js';
export { SIGNING_KEYS } from '../tables/signing-keys.js';
export { variableKey, VARIABLES } from '../tables/variables.js';
export type { VariableRow } from '../tables/variables.js';
export { HOST_VOLUMES, VOLUME_CLAIMS } from '../tables/volumes.js';
