/**
 * Data types and pure rules of the cluster. No I/O and no clock, so it is easy to use in scripts.
 * @packageDocumentation
 */
export { msToNanoseconds, nanosecondsToMs, Secret, SteppeError } from '@steppe/values';
export { parseHcl1 as parseHcl } from '@steppe/hcl';
export type { DomainError, DomainErrorDetail } from './errors/errors.js';

export { REDACTED } from '@steppe/values/internal';
export { parseByteSize } from './values/byte-size.js';
export { isSecretName, redactUrlCredentials } from './values/redaction.js';
export { isUuid } from './values/uuid.js';
export { parseVersion, parseVersionRange } from './values/version.js';
export type { VersionRange } from './values/version.js';
export { isSameDigest, secretDigest } from './values/secret-digest.js';

export { encodeMember, ZERO_MEMBER } from './member/member.js';
export type { MemberWire } from './member/member.js';
export type { Member, MemberStatus, ProtocolRange } from '@steppe/values/internal';

export { coresText, parseCores } from './node/core-list.js';
export { isDrainForced } from './node/drain-deadline.js';
export type {
  HostVolume,
  DrainRecord,
  DrainStrategy,
  DriverInfo,
  HostNetwork,
  Node,
  NodeAddress,
  NodeEvent,
  NodeInterface,
  NodeNetwork,
  NodeRegistration,
  NodeResources,
  ReservedResources,
} from './node/node.js';
export type {
  AllocationIndexes,
  AllocationsQuery,
  AssignedAllocation,
  HeartbeatReply,
  IdentityQuery,
  NodeCredentials,
  NodeVolumes,
  VolumesQuery,
} from './node/node-messages.js';
export type { AllocReport, ReportedService, VolumeReport } from './node/node-reports.js';
export type { DrainStatus, NodeStatus, SchedulingEligibility } from './node/node-status.js';

export { parseVolumeHcl } from './volume/parse-volume-hcl.js';
export type { VolumeFile } from './volume/parse-volume-hcl.js';
export { CHECK_RESULT_WIRE } from './service/check-result.js';
export type { CheckResult } from './service/check-result.js';
export { CONSUL_SERVICE_WIRE, SERVICE_REGISTRATION_WIRE } from './service/service-registration.js';
export type {
  ConsulServiceParts,
  ServiceRegistration,
} from './service/service-registration.js';
export type { StoredService } from './service/stored-service.js';
export { DYNAMIC_VOLUME_WIRE } from './volume/dynamic-volume.js';
export { VOLUME_CLAIM_WIRE } from './volume/volume-claim.js';
export type { VolumeClaim } from './volume/volume-claim.js';
export type {
  DynamicVolume,
  VolumeCapability,
  VolumeStep,
} from './volume/dynamic-volume.js';
export type { StoredVolume } from './volume/stored-volume.js';

export { encodeVariable, VARIABLE_WIRE } from './variable/variable.js';
export type {
  Variable,
  VariableItems,
  VariableKey,
  VariableLock,
  VariableMetadata,
} from './variable/variable.js';
export { parseVariableHcl } from './variable/parse-variable-hcl.js';
export type { VariableSpecification } from './variable/parse-variable-hcl.js';
export { itemsProblem, pathProblem } from './variable/variable-problems.js';

export {
  DEPLOYMENT_TEXTS,
  DEPLOYMENT_WIRE,
  isActiveDeployment,
  isCanarying,
  STORED_DEPLOYMENT_WIRE,
} from './deployment/deployment.js';
export type {
  Deployment,
  DeploymentStatus,
  DeploymentUpdate,
  GroupDeployment,
} from './deployment/deployment.js';

export { AFFINITY_WIRE, CONSTRAINT_WIRE, SPREAD_WIRE } from './job/constraint.js';
export type { Affinity, Constraint, Spread } from './job/constraint.js';
export type {
  DisconnectStrategy,
  MigrateStrategy,
  ReschedulePolicy,
  RestartPolicy,
  UpdateStrategy,
} from './job/policies.js';
export { NETWORK_WIRE, TASK_RESOURCES_WIRE } from './job/resources.js';
export type { EphemeralDisk, JobNetwork, Port, TaskResources } from './job/resources.js';
export { IDENTITY_WIRE } from './job/identity.js';
export type { TaskIdentity } from './job/identity.js';
export type { TaskLogConfig } from './job/log-config.js';
export { TASK_WIRE } from './job/task.js';
export type { Template } from './job/task-files.js';
export type { Task, TaskLifecycle } from './job/task.js';
export { API_AUDIENCE, DEFAULT_IDENTITY, identitiesOf } from './job/task-identities.js';
export type { SignedIdentity } from './job/task-identities.js';
export { TASK_GROUP_WIRE } from './job/task-group.js';
export type { Service, ServiceCheck } from './job/service.js';
export type { TaskGroup } from './job/task-group.js';
export { volumeName } from './job/volumes.js';
export type { VolumeMount, VolumeRequest } from './job/volumes.js';
export { JOB_WIRE, sameSpecification } from './job/job.js';
export type { Job, JobKey, JobStatus, VersionTag } from './job/job.js';
export { JOB_SUBMISSION_WIRE } from './job/job-submission.js';
export type { JobSubmission } from './job/job-submission.js';
export { SCALING_WIRE } from './job/scaling.js';
export type { ScalingPolicy } from './job/scaling.js';
export { SCALING_EVENT_WIRE } from './job/scaling-event.js';
export type { ScalingEvent } from './job/scaling-event.js';
export { isLaunchedOnly, PERIODIC_WIRE } from './job/launches.js';
export { ignoredKeys } from './job/ignored-keys.js';
export { unsupportedParts } from './job/unsupported-parts.js';
export { jobStatus } from './job/job-status.js';
export { fillJob } from './job/document/fill-job.js';
export type { DocumentBlock, DocumentValue, JobDocument } from './job/document/job-document.js';
export { readJobDocument } from './job/document/read-job-document.js';
export { canonicalJob, canonicalReadJob } from './job/canonical-job.js';
export type { JobDefaults } from './job/canonical-job.js';
export { diffJobs, jobDiffSteps } from './job/diff/job-diff.js';
export type {
  DiffType,
  FieldDiff,
  JobDiff,
  ObjectDiff,
  TaskDiff,
  TaskGroupDiff,
} from './job/diff/diff-shapes.js';
export { defineJob } from './job/definition/define-job.js';
export type { DefinedJob } from './job/definition/define-job.js';
export type {
  DriverConfigs,
  JobDefinition,
  TaskDefinition,
  TaskGroupDefinition,
} from './job/definition/generated/job-definition.js';
export type { Duration } from './job/definition/string-types.js';
export { checkJob } from './job/source-check/check-job.js';
export type { CheckedJob, CheckJobOptions } from './job/source-check/check-job.js';
export type { JobFinding } from './job/source-check/job-finding.js';
export { parseJobHcl } from './job/file/parse-job-hcl.js';
export { parseJobFile } from './job/file/parse-job-file.js';
export type { JobFile, JobFileOptions } from './job/file/parse-job-file.js';
export { splitFlag } from './job/file/variable-values.js';
export type { VariableSources } from './job/file/variable-values.js';
export type { VariableFile } from './job/file/variable-files.js';
export type { VariableDeclaration } from './job/file/variable-declarations.js';
export { jobProblems } from './job/checks/job-problems.js';
export type { JobLimits } from './job/checks/job-problems.js';
export { changeProblem } from './job/checks/changes.js';
export { problemText } from './job/checks/problem-text.js';
export { jobWarnings, warningText } from './job/checks/warnings.js';
export type { JobWarningOptions } from './job/checks/warnings.js';
export { encodeLaunch, nextLaunch } from './job/cron/next-launch.js';

export { CORE_NAMESPACE, CORE_PRIORITY, EVALUATION_WIRE, isTerminalEvaluation } from './evaluation/evaluation.js';
export { DESIRED_UPDATES_WIRE } from './evaluation/desired-updates.js';
export type { DesiredUpdates } from './evaluation/desired-updates.js';
export type { Evaluation, EvaluationStatus, EvaluationTrigger } from './evaluation/evaluation.js';
export { newEvaluation } from './evaluation/new-evaluation.js';
export type { EvaluatedJob, NewEvaluation } from './evaluation/new-evaluation.js';
export { ALLOC_METRIC_WIRE } from './allocation/alloc-metric.js';
export type { AllocMetric, NodeScore } from './allocation/alloc-metric.js';
export { ALLOCATED_RESOURCES_WIRE, allPortsOf, portsOfNetworks, totalsOf } from './allocation/allocated-resources.js';
export type { AllocatedPort, AllocatedResources, ResourceTotals } from './allocation/allocated-resources.js';
export { TASK_EVENT_WIRE, TASK_STATE_WIRE } from './allocation/task-state.js';
export type { TaskEvent, TaskState } from './allocation/task-state.js';
export {
  ALLOCATION_WIRE,
  STORED_ALLOCATION_WIRE,
  allocationIndex,
  allocationName,
  isClientTerminal,
  isServerTerminal,
  isTerminalAllocation,
} from './allocation/allocation.js';
export type {
  Allocation,
  ClientStatus,
  DesiredStatus,
  DesiredTransition,
  NetworkStatus,
  RescheduleEvent,
  RescheduleTracker,
} from './allocation/allocation.js';
export { withTransition } from './allocation/desired-transition.js';
export { isNoOp } from './plan/plan.js';
export type { AllocationStop, Plan, PlanResult } from './plan/plan.js';

export {
  DEFAULT_SCHEDULER_CONFIGURATION,
  SCHEDULER_ALGORITHMS,
  SCHEDULER_CONFIGURATION_WIRE,
} from './scheduling/scheduler-configuration.js';
export type { SchedulerConfiguration } from './scheduling/scheduler-configuration.js';
export { AUTOPILOT_CONFIGURATION_WIRE, DEFAULT_AUTOPILOT_CONFIGURATION } from './servers/autopilot-configuration.js';
export type { AutopilotConfiguration } from './servers/autopilot-configuration.js';
export { DEFAULT_NAMESPACE, NAMESPACE_WIRE } from './namespace/namespace.js';
export type { Namespace } from './namespace/namespace.js';
export { parseNamespaceHcl } from './namespace/parse-namespace-hcl.js';
export { ALL_NODE_POOL, BUILT_IN_NODE_POOLS, DEFAULT_NODE_POOL, NODE_POOL_WIRE } from './node/node-pool.js';
export type { NodePool } from './node/node-pool.js';
export { parseNodePoolHcl } from './node/parse-node-pool-hcl.js';
export { SCHEDULER_TYPES, isSchedulerType } from './scheduling/scheduler-types.js';
export type { SchedulerType } from './scheduling/scheduler-types.js';

export { encodeNodeResources } from './wire/node-resources.js';
export { encodeNode, encodeNodeStub } from './wire/node.js';
export { encodeAllocation } from './wire/allocation.js';
export { encodeTaskStates } from './wire/task-states.js';
export { encodeTimestamp, GO_ZERO_TIME_MS } from './wire/timestamp.js';
export {
  anyMap,
  bytes,
  decimal,
  decimalMap,
  duration,
  flag,
  flagMap,
  integer,
  integerMap,
  list,
  map,
  object,
  optional,
  text,
  textList,
  textMap,
  timestamp,
  unixNanoseconds,
  unixTime,
  wireSchema,
} from './wire/wire-schema.js';
export type {
  AnyWireField,
  AnyWireSchema,
  TypedField,
  WireField,
  WireOf,
  WireSchema,
  WireSchemaOptions,
  WireType,
} from './wire/wire-schema.js';

export type { AclPolicy, JobAcl } from './acl/acl-policy.js';
export type { AclRole } from './acl/acl-role.js';
export type { AclToken, OneTimeToken, RoleLink } from './acl/acl-token.js';
export { decodeAclPolicy, encodeAclPolicy, encodeAclPolicyStub } from './acl/acl-policy.js';
export { decodeAclRole, encodeAclRole } from './acl/acl-role.js';
export {
  decodeAclToken,
  decodeOneTimeToken,
  encodeAclToken,
  encodeAclTokenStub,
  encodeOneTimeToken,
} from './acl/acl-token.js';
export { WireFields } from './wire/wire-fields.js';
