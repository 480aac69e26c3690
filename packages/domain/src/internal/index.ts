/**
 * Rules that `checkJob` shares with the servers. Not a public API.
 * @packageDocumentation
 */
export { deliveryProblems, MAX_MESSAGE_BYTES, scalingProblem, sentSize } from '../job/checks/registration.js';
export { ALLOC_METRIC_WIRE, FAILED_METRIC_WIRE } from '../allocation/alloc-metric.js';
export type { AllocMetric, FailedMetric, NodeScore } from '../allocation/alloc-metric.js';
export { causeMessage, PLACEMENT_CAUSE_WIRE } from '../allocation/placement-cause.js';
export type { CauseReader, PlacementCause } from '../allocation/placement-cause.js';
export { redactAllocation, redactEvaluation, withPreemptionNamespaces } from '../allocation/preemption-visibility.js';
export {
  EVALUATION_WIRE,
  isTerminalEvaluation,
  STORED_EVALUATION_WIRE,
} from '../evaluation/evaluation.js';
export { DISK_PRESSURE_ATTRIBUTE, DISK_PRESSURE_PREFIX, hasDiskPressure } from '../node/disk-pressure.js';
export { RESTART_NOTICE } from '../node/planned-restart.js';
export type { NodeAccess, RestartGrant, RestartLink, RestartLoss } from '../node/planned-restart.js';
export { isUnheard, UNHEARD_DESCRIPTION } from '../node/unheard-node.js';
export { drainDeadlineMs, isDrainForced } from '../node/drain-deadline.js';
export { SCHEDULING_ELIGIBILITIES } from '../node/node-status.js';
export { sameSpecification, VERSION_TAG_WIRE } from '../job/job.js';
export { isCredentialVariable } from '../values/redaction.js';
export { encodeVariable, LOCK_WIRE } from '../variable/variable.js';
export type {
  DiskQuery,
  HeldIdentity,
  NodeIntroduction,
  PredecessorsQuery,
  MachineClaim,
  RegionStamp,
} from '../node/node-messages.js';
export { scheduleProblems } from '../job/checks/launches.js';
export { cniNetworkName } from '../job/network-mode.js';
// For the scheduler, which must not load the decoders of `csi/internal`.
export { claimsConflict, isSingleNodeMode } from '../csi/claim.js';
export { unplaceableReason } from '../job/unsupported-parts.js';
export { supportFindings, supportWarnings } from '../job/support-warnings.js';
export { unknownFieldWarnings } from '../job/document/unknown-fields.js';
export { jsonSyntaxProblem, parseJsonFile } from '../specification/json-syntax.js';
export { decodeJob } from '../job/document/decode-job.js';
export { blockIn, blocksIn, textIn, withEach } from '../job/document/job-document.js';
export { readGivenFields } from '../job/document/read-job-document.js';
export { jobSizeProblem } from '../job/document/job-size.js';
export { jobContextProblems } from '../job/checks/job-context.js';
export { DISCONNECT_STOP_EVENT, hasDisconnectStop } from '../allocation/disconnect-stop.js';
export {
  hasStickyDisk,
  hasStickyVolume,
  isStopDeferrable,
  STOPPED_FOR_UPDATE,
  wasSetUp,
} from '../allocation/handover.js';
export { follows, successorsOf } from '../allocation/successors.js';
export { restartLimit, SLOT_LEASE_MS, slotHoldMs } from '../allocation/restart-slot.js';
export type { SlotHolder, SlotReply } from '../allocation/restart-slot.js';
export type { DiskDemand, DiskExport, Predecessor } from '../allocation/handover.js';
export {
  ANYTHING,
  DECIMAL,
  FLAG,
  INTEGER,
  NANOSECONDS,
  TEXT,
  TIME,
  UNIX_TIME,
  listOf,
  mapOf,
  oneOf,
  orNull,
  described,
  encoderOf,
  withEncoder,
} from '../wire/json-schema.js';
export type { JsonSchema, JsonType, ObjectSchema, Shape, WireShape } from '../wire/json-schema.js';
export { absent, computed, field, nested, optionalField, sharedFields } from '../wire/computed-object.js';
export { CSI_INFO_JSON, CSI_TOPOLOGY_JSON } from '../wire/csi-plugin.js';
export { NODE_JSON, NODE_STUB_JSON } from '../wire/node.js';
export { encodeTaskStates, TASK_STATE_JSON } from '../wire/task-states.js';
export { MEMBER_JSON, MEMBER_STATUS, ZERO_MEMBER } from '../member/member.js';
export { ACL_POLICY_WIRE } from '../acl/acl-policy.js';
export { ACL_ROLE_WIRE } from '../acl/acl-role.js';
export { ACL_TOKEN_WIRE, ONE_TIME_TOKEN_WIRE } from '../acl/acl-token.js';
export {
  AUTH_METHOD_CONFIG_WIRE,
  AUTH_METHOD_STUB_JSON,
  AUTH_METHOD_TYPE,
  AUTH_METHOD_WIRE,
  decodeAuthMethod,
  decodeAuthMethodChange,
  encodeAuthMethod,
  encodeAuthMethodStub,
  isSigningAlgorithm,
  REDACTED_SECRET,
  secretsOf,
  withoutSecrets,
  withSecrets,
} from '../acl/auth-method.js';
export type {
  AuthMethod,
  AuthMethodChange,
  AuthMethodConfig,
  AuthMethodSecrets,
  ClientAssertion,
} from '../acl/auth-method.js';
export {
  BINDING_RULE_WIRE,
  decodeBindingRule,
  decodeBindingRuleChange,
  encodeBindingRule,
  encodeBindingRuleStub,
} from '../acl/binding-rule.js';
export type { BindingRule, BindingRuleChange } from '../acl/binding-rule.js';
export { DRIVER_CONFIGS, DRIVER_SETTINGS } from '../job/driver-settings.js';
export { DEFAULT_REGISTRY, parseImageName, type ImageName } from '../job/image-name.js';
export { isInsideMount, MAX_TASK_MOUNTS, sandboxMountProblem } from '../job/refusals/mounts.js';
export { MISSING_TEMPLATE_FUNCTIONS } from '../job/refusals/task-files.js';
export { areDriverSettingsChecked } from '../job/driver-warnings.js';
export type { DriverSchemas } from '../job/driver-warnings.js';
export { allocationCause, newCrashes, hasTimedOut, RECOVERY_MS, TIME_LIMIT } from '../allocation/allocation-cause.js';
export type { AllocationCause, CauseSource } from '../allocation/allocation-cause.js';
export {
  CHECK_FAILING,
  CHECK_PASSING,
  checkDetails,
  checkOf,
  checkSubject,
  failingCheckText,
  openCheckEvents,
  SLOW_RESULT,
} from '../allocation/check-events.js';
export type { FailingCheck } from '../allocation/check-events.js';
export { capacityOf, reservationOf } from '../usage/usage.js';
export type { Amounts, UsageReport } from '../node/node-reports.js';
export type { Reservation, Usage, UsagePoint } from '../usage/usage.js';
export { NO_USAGE_HISTORY, USAGE_INTERVAL_MS, USAGE_POINTS, UsageRing, usageSlot } from '../usage/usage-ring.js';
export type { UsageHistory } from '../usage/usage-ring.js';
export { interpolateClaim, unknownClaimVariables } from '../job/claim-variables.js';
export type { ClaimVariables } from '../job/claim-variables.js';
export { DEFAULT_VAULT_IDENTITY, lacksVaultIdentity } from '../job/vault-identity.js';
export { MAX_IMPORT_BYTES } from '../job/import-limit.js';
export { decodeNomadJob, type NomadJob } from '../job/nomad-job.js';
export { isHealthyService, serviceHealth, withoutSpared } from '../service/service-health.js';
export { volumeStampOf } from '../volume/volume-stamp.js';
export { STORED_VOLUME_CLAIM_WIRE, VOLUME_CLAIM_WIRE } from '../volume/volume-claim.js';
export {
  ADMISSION_PATH,
  CLOSED_PORTS_ATTRIBUTE,
  CLOSED_PORTS_FILE,
  CLOSED_PORTS_TAG,
  closedPortsTable,
} from '../node/closed-ports.js';
export { EVICTION_REFUSAL, isEvictionRefusal } from '../node/eviction-refusal.js';
export { DEPARTURE_MESSAGE } from '../node/departure.js';
export { isLocalSource, UPLOAD_DIGEST, uploadDigestOf, uploadDigestsOf } from '../job/uploads.js';
export { EXTENSION_CHECK } from '../member/extension-check.js';
export { steppeVersionIn, UNNAMED_VERSION, versionRefusal } from '../member/oldest-peer.js';
export { INSTALLED_VERSION, VERSION_HEADER } from '../member/installed-version.js';
export { UPDATE_AFTER, updateOrder } from '../job/update-order.js';
export { withImplicitConstraints } from '../job/canonical/implicit-constraints.js';
export { writtenName } from '../job/file/schema-shapes.js';
export { BACKUPS_NAMESPACE, isOwnNamespace, needsExactRule, NOTIFICATIONS_NAMESPACE } from '../apps/own-namespaces.js';
export { FAILING_APPS_SOCKET, INGRESS_JOB, isIngress, REQUEST_LOG_SOCKET } from '../apps/ingress-job.js';
export { APPLIED_INDEX_SOCKET, MAX_INGRESS_WAIT_MS } from '../apps/ingress-job.js';
export { isSameCode, isSameJob, isSameRelease } from '../apps/same-release.js';
export {
  DEPLOYMENT_TEXTS,
  DEPLOYMENT_WIRE,
  isActiveDeployment,
  isCanarying,
  parseRollback,
  rollbackSuffix,
} from '../deployment/deployment.js';
export { distinctCapabilities, DYNAMIC_VOLUME_WIRE } from '../volume/dynamic-volume.js';
export { parseAppVolume } from '../volume/app-volume-name.js';
export {
  domainsInTags,
  domainsOfJob,
  enablesTraefik,
  hasRoutedService,
  hostsInTags,
  isRoutedJob,
  isRouteTag,
  isTraefikTag,
  servicesOfGroup,
  tagsOfJob,
} from '../job/ingress.js';
export { staticPortsOf } from '../job/static-ports.js';
export { DEFAULT_NAMESPACE, encodeNamespace } from '../namespace/namespace.js';
export { limitProblems, limitsProblem, NAMESPACE_LIMITS_WIRE, priorityProblem } from '../namespace/limits.js';
export {
  COPY_NOTICE,
  decodeNodeNotices,
  COPY_REFUSAL,
  KEPT_DATA_NOTICE,
  HELD_VOLUMES_NOTICE,
  MISSING_VOLUMES_NOTICE,
  SERVER_COPY_REFUSAL,
} from '../node/node-notices.js';
export { INNER_ADDRESS_TAG, OUTER_ADDRESS_ATTRIBUTE, OUTER_ADDRESS_TAG, outerEndpoint } from '../node/outer-address.js';
export { continuesFrom, MAX_TERMS, type HistoryPosition, type RegionHistory } from '../node/region-history.js';
export {
  DEFAULT_SCHEDULER_CONFIGURATION,
  SCHEDULER_ALGORITHMS,
} from '../scheduling/scheduler-configuration.js';
export { ADDRESSES_ATTRIBUTE, MAX_NODE_ADDRESSES } from '../node/machine-addresses.js';
export type { AddressChanges } from '../node/machine-addresses.js';
export {
  listedLabels,
  PRIVATE_PORTS_ATTRIBUTE,
  PRIVATE_PORTS_EVENT,
  PRIVATE_PORTS_META,
  portRolesOf,
  privateLabels,
  privatePortsProblem,
} from '../job/private-ports.js';
export { ALLOCATED_RESOURCES_WIRE, allPortsOf, portsOfNetworks, totalsOf } from '../allocation/allocated-resources.js';
export type { AllocatedResources, ResourceTotals } from '../allocation/allocated-resources.js';
export {
  ALLOCATION_WIRE,
  allocationIndex,
  allocationName,
  isClientTerminal,
  isServerTerminal,
  isTerminalAllocation,
} from '../allocation/allocation.js';
export type { DesiredTransition, NetworkStatus, RescheduleEvent, RescheduleTracker } from '../allocation/allocation.js';
export { withTransition } from '../allocation/desired-transition.js';
export type { GroupDeployment } from '../deployment/deployment.js';
export { DESIRED_UPDATES_WIRE } from '../evaluation/desired-updates.js';
export type { DesiredUpdates } from '../evaluation/desired-updates.js';
export { canonicalReadJob } from '../job/canonical-job.js';
export { problemText } from '../job/checks/problem-text.js';
export { jobWarnings, warningText } from '../job/checks/warnings.js';
export type { Affinity, Constraint, Spread } from '../job/constraint.js';
export { timeZone } from '../job/cron/time-zone.js';
export { encodeLaunch, nextLaunch } from '../job/cron/next-launch.js';
export { jobDiffSteps } from '../job/diff/job-diff.js';
export { splitFlag } from '../job/file/variable-values.js';
export type { JobStatus } from '../job/job.js';
export { isLaunchedOnly, PERIODIC_WIRE } from '../job/launches.js';
export type { DisconnectStrategy, MigrateStrategy, ReschedulePolicy, UpdateStrategy } from '../job/policies.js';
export { NETWORK_WIRE } from '../job/resources.js';
export type { EphemeralDisk, JobNetwork } from '../job/resources.js';
export { SCALING_WIRE } from '../job/scaling.js';
export type { ScalingPolicy } from '../job/scaling.js';
export type { ServiceCheck } from '../job/service.js';
export { API_AUDIENCE, DEFAULT_IDENTITY, identitiesOf } from '../job/task-identities.js';
export { volumeName } from '../job/volumes.js';
export type { VolumeMount, VolumeRequest } from '../job/volumes.js';
export { ALL_NODE_POOL, BUILT_IN_NODE_POOLS, DEFAULT_NODE_POOL } from '../node/node-pool.js';
export type { DrainStatus } from '../node/node-status.js';
export type { DrainRecord, DrainStrategy } from '../node/node.js';
export { isNoOp } from '../plan/plan.js';
export { AUTOPILOT_CONFIGURATION_WIRE, DEFAULT_AUTOPILOT_CONFIGURATION } from '../servers/autopilot-configuration.js';
export type { AutopilotConfiguration } from '../servers/autopilot-configuration.js';
export { CONSUL_SERVICE_WIRE, SERVICE_REGISTRATION_WIRE } from '../service/service-registration.js';
export type { ServiceRegistration } from '../service/service-registration.js';
export type { StoredService } from '../service/stored-service.js';
export type { VariableItems, VariableLock, VariableMetadata } from '../variable/variable.js';
export type { DynamicVolume } from '../volume/dynamic-volume.js';
export type { VolumeClaim } from '../volume/volume-claim.js';
export { encodeAllocation } from '../wire/allocation.js';
export { encodeTimestamp, GO_ZERO_TIME_MS } from '../wire/timestamp.js';
export { anyMap, textList, textMap, unixNanoseconds, wireSchema } from '../wire/wire-schema.js';
export { hostNetworkProblems } from '../job/checks/host-network.js';
export { parseDuration } from '../job/document/durations.js';
export { parseStorageSize } from '../values/byte-size.js';
export { EXPOSURE_KINDS } from '../node/exposure-kinds.js';
export { isSameDigest, secretDigest } from '../values/secret-digest.js';
export { DUMP_FILE, LOAD_TASK, ORIGIN_PARAMETER, REPORT_BYTES, SAVE_ACTION } from '../volume/volume-transfer.js';
export type { ArchiveReport } from '../volume/volume-transfer.js';
