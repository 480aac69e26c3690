/**
 * The rules of a region, without HTTP: jobs, nodes, scheduling, ACL objects, replication, events, search, and the identities of tasks.
 * @packageDocumentation
 */
export { AclBootstrap } from './acl/acl-bootstrap.js';
export { AclEndpoints } from './acl/acl-endpoints.js';
export { AclPolicies } from './acl/acl-policies.js';
export { AclRoles, roleByName } from './acl/acl-roles.js';
export { AclTokenGc } from './acl/acl-token-gc.js';
export { AclTokens, withRoleNames } from './acl/acl-tokens.js';
export { FreshTokenResolver } from './acl/fresh-token-resolver.js';
export { OneTimeTokens } from './acl/one-time-tokens.js';
export { ownPolicyNames, ownRoleIds } from './acl/own-rights.js';
export { StateAclSource } from './acl/state-acl-source.js';
export { latestDeployment } from './deployments/deployment-rows.js';
export { DeploymentService } from './deployments/deployment-service.js';
export { Deployments } from './deployments/deployments.js';
export type { DeploymentWrite, ReportedHealth } from './deployments/deployments.js';
export { StateBackedDeploymentStore } from './deployments/state-backed-deployment-store.js';
export { REGION_ERRORS, regionError } from './errors.js';
export type { RegionError, RegionErrorCode, RegionErrorDetail } from './errors.js';
export { EventStream } from './events/event-stream.js';
export { tableEvents } from './events/event-source.js';
export type { EventSource } from './events/event-source.js';
export { StateEvents } from './events/state-events.js';
export { examineJob } from './jobs/admit-job.js';
export type { ExaminedJob } from './jobs/admit-job.js';
export { AllocationStops } from './jobs/allocation-stops.js';
export { EvaluationDeletes, MAX_DELETED } from './jobs/evaluation-deletes.js';
export { ForcedGc } from './jobs/forced-gc.js';
export { JobRegistry } from './jobs/job-registry.js';
export type { JobWrite } from './jobs/job-registry.js';
export type { JobSettings } from './jobs/job-settings.js';
export { groupSummaries, jobSummary } from './jobs/job-summary.js';
export type { GroupSummary } from './jobs/job-summary.js';
export { RegionMetrics } from './jobs/region-metrics.js';
export type { RegionMetricsDeps, RegionMetricsOptions } from './jobs/region-metrics.js';
export { Namespaces, jobThatUses, namespacesOf } from './jobs/namespaces.js';
export { NodePools, nodePoolsOf, usersOfPool } from './jobs/node-pools.js';
export { JobParser } from './jobs/parsing/job-parser.js';
export type { ParseRequest, ParserThreadPort } from './jobs/parsing/parser-messages.js';
export { spawnParserThread } from './jobs/parsing/spawn-parser-thread.js';
export { JobPlans } from './jobs/plan/job-plans.js';
export type { JobPlan } from './jobs/plan/job-plans.js';
export { SchedulerSettings } from './jobs/scheduler-settings.js';
export type { DispatchRequest } from './launches/dispatch-request.js';
export { childrenOf } from './launches/job-children.js';
export { JobDispatches } from './launches/job-dispatches.js';
export { PeriodicJobs } from './launches/periodic-jobs.js';
export { PeriodicLauncher } from './launches/periodic-launcher.js';
export { awaitLeader } from './leadership/leader-wait.js';
export { REGION_METRICS } from './metrics.js';
export { AllocReports } from './nodes/alloc-reports.js';
export { NodeAllocations } from './nodes/node-allocations.js';
export { NodeAvailability } from './nodes/node-availability.js';
export type { DrainRequest, NodeChange } from './nodes/node-availability.js';
export { NodeDrainer } from './nodes/node-drainer.js';
export { NodeRegistry } from './nodes/node-registry.js';
export { RPC_HOLD_MS } from './reads/read-options.js';
export type { BlockingReadOptions, ReadOptions, StateRead } from './reads/read-options.js';
export { StateReads } from './reads/state-reads.js';
export { RegionReplication } from './replication/region-replication.js';
export { TableReplica } from './replication/replica.js';
export type { RegionRead, RegionSource, Replica } from './replication/replica.js';
export {
  allocationsOfJob,
  evaluationsOfJob,
  jobOfAllocation,
  jobOfRow,
  jobVersion,
  jobVersions,
  readJob,
  deploymentsOfJob,
} from './scheduling/job-rows.js';
export { LeaderPause } from './scheduling/leader-pause.js';
export { LeaderSchedulingClient } from './scheduling/leader-scheduling-client.js';
export { scalingEvents } from './scheduling/scaling-events.js';
export { SchedulingEndpoints } from './scheduling/scheduling-endpoints.js';
export { SchedulingService } from './scheduling/scheduling-service.js';
export { schedulerConfiguration } from './scheduling/scheduling-state-view.js';
export { StateBackedSchedulingStore } from './scheduling/state-backed-scheduling-store.js';
export { StateBackups } from './backups/state-backups.js';
export { AutopilotSettings, autopilotSettings } from './servers/autopilot-settings.js';
export { HealthWatch } from './servers/health-watch.js';
export type { RegionServer, ServerReport } from './servers/region-server.js';
export type { RegionHealth, ServerHealth } from './servers/server-health.js';
export { chooseInstances } from './services/choose-instances.js';
export { hideInstance } from './services/service-writes.js';
export { decodeVolume, HostVolumes, unknownClaim, usersOf, withState } from './volumes/host-volumes.js';
export { NodeVolumes } from './volumes/node-volumes.js';
export { SchedulerThreads } from './scheduling/threads/scheduler-threads.js';
export { spawnSchedulerThread } from './scheduling/threads/spawn-scheduler-thread.js';
export type { SchedulerThreadPort } from './scheduling/threads/thread-messages.js';
export { fuzzySearch } from './search/fuzzy-search.js';
export type { FuzzyMatch, FuzzySearchOptions } from './search/fuzzy-search.js';
export { prefixSearch } from './search/prefix-search.js';
export type { Found } from './search/prefix-search.js';
export { searchContexts } from './search/search-contexts.js';
export type { SearchContext } from './search/search-context.js';
export { SearchScope } from './search/search-scope.js';
export { readVariable, variableMetadata } from './variables/change-variable.js';
export type { VariableObstacle } from './variables/change-variable.js';
export { VariableLocks } from './variables/variable-locks.js';
export { Variables } from './variables/variables.js';
export { SigningKeys } from './workload/signing-keys.js';
export { WorkloadTokens } from './workload/workload-tokens.js';
