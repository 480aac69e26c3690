/**
 * Data types and pure rules of the cluster. No I/O and no clock, so it is easy to use in scripts.
 * @packageDocumentation
 */
export { msToNanoseconds, nanosecondsToMs, Secret, SteppeError } from '@steppe/values';
export { parseHcl1 as parseHcl } from '@steppe/hcl';

export { REDACTED } from '@steppe/values/internal';
export { parseByteSize } from './values/byte-size.js';
export { isSecretName, redactUrlCredentials } from './values/redaction.js';
export { isUuid } from './values/uuid.js';

export { encodeMember } from './member/member.js';
export type { MemberWire } from './member/member.js';
export type { Member, MemberStatus, ProtocolRange } from '@steppe/values/internal';

export type {
  HostVolume,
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
export type { NodeStatus, SchedulingEligibility } from './node/node-status.js';

export { CHECK_RESULT_WIRE } from './service/check-result.js';
export type { CheckResult } from './service/check-result.js';
export type { StoredVolume } from './volume/stored-volume.js';

export { VARIABLE_WIRE } from './variable/variable.js';
export type { Variable, VariableKey } from './variable/variable.js';

export { STORED_DEPLOYMENT_WIRE } from './deployment/deployment.js';
export type { Deployment, DeploymentStatus, DeploymentUpdate } from './deployment/deployment.js';

export type { RestartPolicy } from './job/policies.js';
export { TASK_RESOURCES_WIRE } from './job/resources.js';
export type { Port, TaskResources } from './job/resources.js';
export { IDENTITY_WIRE } from './job/identity.js';
export type { TaskIdentity } from './job/identity.js';
export type { TaskLogConfig } from './job/log-config.js';
export { TASK_WIRE } from './job/task.js';
export type { Template } from './job/task-files.js';
export type { Task } from './job/task.js';
export type { SignedIdentity } from './job/task-identities.js';
export { TASK_GROUP_WIRE } from './job/task-group.js';
export type { Service } from './job/service.js';
export type { TaskGroup } from './job/task-group.js';
export { JOB_WIRE } from './job/job.js';
export type { Job, JobKey, VersionTag } from './job/job.js';
export { JOB_SUBMISSION_WIRE } from './job/job-submission.js';
export type { JobSubmission } from './job/job-submission.js';
export { SCALING_EVENT_WIRE } from './job/scaling-event.js';
export type { ScalingEvent } from './job/scaling-event.js';
export { fillJob } from './job/document/fill-job.js';
export type { DocumentBlock, DocumentValue, JobDocument } from './job/document/job-document.js';
export { readJobDocument } from './job/document/read-job-document.js';
export { canonicalJob } from './job/canonical-job.js';
export type { JobDefaults } from './job/canonical-job.js';
export { diffJobs } from './job/diff/job-diff.js';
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
export type { VariableSources } from './job/file/variable-values.js';
export type { VariableFile } from './job/file/variable-files.js';
export type { VariableDeclaration } from './job/file/variable-declarations.js';
export { jobProblems } from './job/checks/job-problems.js';
export type { JobLimits } from './job/checks/job-problems.js';

export type { Evaluation, EvaluationStatus, EvaluationTrigger } from './evaluation/evaluation.js';
export { newEvaluation } from './evaluation/new-evaluation.js';
export type { EvaluatedJob, NewEvaluation } from './evaluation/new-evaluation.js';
export type { AllocatedPort } from './allocation/allocated-resources.js';
export { TASK_EVENT_WIRE, TASK_STATE_WIRE } from './allocation/task-state.js';
export type { TaskEvent, TaskState } from './allocation/task-state.js';
export { STORED_ALLOCATION_WIRE } from './allocation/allocation.js';
export type { Allocation, ClientStatus } from './allocation/allocation.js';
export type { AllocationStop, Plan, PlanResult } from './plan/plan.js';

export { SCHEDULER_CONFIGURATION_WIRE } from './scheduling/scheduler-configuration.js';
export type { SchedulerConfiguration } from './scheduling/scheduler-configuration.js';
export { NAMESPACE_WIRE } from './namespace/namespace.js';
export type { Namespace } from './namespace/namespace.js';
export { NODE_POOL_WIRE } from './node/node-pool.js';
export type { NodePool } from './node/node-pool.js';
export { SCHEDULER_TYPES, isSchedulerType } from './scheduling/scheduler-types.js';
export type { SchedulerType } from './scheduling/scheduler-types.js';

export { encodeNodeResources } from './wire/node-resources.js';
export { encodeNode, encodeNodeStub } from './wire/node.js';
export {
  bytes,
  decimal,
  duration,
  flag,
  integer,
  list,
  map,
  object,
  optional,
  text,
  timestamp,
} from './wire/wire-schema.js';
export type {
  AnyWireField,
  AnyWireSchema,
  TypedField,
  WireField,
  WireOf,
  WireSchema,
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
