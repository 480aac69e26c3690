/** Shared among Steppe's packages; not a public API. */
export { expectsBootstrap, findBootstrapFiles, type BootstrapFiles } from '../acl/bootstrap-files.js';
export { BootstrapRecord } from '../acl/bootstrap-record.js';
export { AuthMethodReplica, sharedAuthItems } from '../auth-methods/auth-method-replica.js';
export type { SharedAuthItem } from '../auth-methods/auth-method-replica.js';
export { AuthMethods } from '../auth-methods/auth-methods.js';
export type { Written } from '../auth-methods/auth-methods.js';
export { BindingRules } from '../auth-methods/binding-rules.js';
export { AUTH_METHOD_EVENTS, BINDING_RULE_EVENTS } from '../auth-methods/events.js';
export { LoginTokens, subjectOf } from '../auth-methods/login-tokens.js';
export type { Claims } from '../auth-methods/mapped-claims.js';
export { REGION_RULES, RegionRules } from '../contributions/region-rules.js';
export { EVENT_CURSORS } from '../events/subscribers/event-cursors.js';
export { EventSubscriptions } from '../events/subscribers/event-subscriptions.js';
export { createJobReader } from '../jobs/job-reader.js';
export { examineWithRules } from '../jobs/admission/examine-with-rules.js';
export { JobAdmissions } from '../jobs/admission/job-admissions.js';
export { EVENT_SOURCES } from '../events/built-in-sources.js';
export { normalizeStoredJob } from '../jobs/admit-job.js';
export { allocationProblem } from '../jobs/health/allocation-problem.js';
export type { AllocationProblem } from '../jobs/health/allocation-problem.js';
export { awaitHealth } from '../jobs/health/await-health.js';
export type { JobHealth } from '../jobs/health/health.js';
export { JobHealthCache } from '../jobs/health/job-health-cache.js';
export { JobHealthMetrics } from '../jobs/health/job-health-metrics.js';
export { JobTallyCache } from '../jobs/job-tally-cache.js';
export { NodeOperations } from '../jobs/node-operations.js';
export { pendingLaunchMs } from '../launches/launch-times.js';
export { admittedPool } from '../nodes/admission/admission-rules.js';
export { followsPurges } from '../nodes/admission/former-nodes.js';
export { certificateKey, isEvicted, SERVER_CERTIFICATE } from '../nodes/eviction/certificate-keys.js';
export type { EvictionReport } from '../nodes/eviction/node-evictions.js';
export { NodeEvictions } from '../nodes/eviction/node-evictions.js';
export { IntroductionTokens } from '../nodes/admission/introduction-tokens.js';
export { NodeAdmission } from '../nodes/admission/node-admission.js';
export { NodeIdentities } from '../nodes/admission/node-identities.js';
export { NodeJwts } from '../nodes/admission/node-jwts.js';
export { JoinTokens } from '../join/join-tokens.js';
export { DiskHandovers } from '../nodes/disk-handovers.js';
export { SelfDrains } from '../nodes/self-drains.js';
export { lazyEvent } from '../events/lazy-event.js';
export type { StateEvent } from '../events/state-event.js';
export { loadCsiOperations } from '../csi/load-operations.js';
export type { CsiOperations } from '../csi/operations.js';
export { csiPluginIds, csiPluginJobKeys, csiPlugins, csiPluginStatus } from '../csi/plugins.js';
export type { CsiPluginStatus, CsiService } from '../csi/plugins.js';
export { csiVolumeTargets, csiVolumeUsage, csiVolumeViewer } from '../csi/volume-status.js';
export type { CsiVolumeStatus } from '../csi/volume-status.js';
export { CsiAttachments } from '../csi/attachments.js';
export { CsiPluginCalls } from '../csi/plugin-calls.js';
export { RestartSlots } from '../restarts/restart-slots.js';
export { requireKey } from '../workload/active-key.js';
export { LAST_BACKUP, LastBackup } from '../backups/last-backup.js';
export { verifySnapshot } from '../backups/verify-snapshot.js';
export type { VerifiedSnapshot } from '../backups/verify-snapshot.js';
export type { RecentEvent } from '../events/recent/recent-event.js';
export { RecentEvents } from '../events/recent/recent-events.js';
export { ServerEvents } from '../events/recent/server-events.js';
export { restoreRegion } from '../backups/restore-region.js';
export { ServerClocks } from '../servers/server-clocks.js';
export { SEARCH_CONTEXTS } from '../search/built-in-contexts.js';
export type { JobAuthor } from '../jobs/store-job.js';
export { discardUnreadableRow, unreadableRows } from '../unreadable/unreadable-rows.js';
export { EventFeed } from '../events/event-feed.js';
export { FeedStream } from '../events/event-stream.js';
export { fuzzySearchSteps } from '../search/fuzzy-search.js';
export { prefixSearchSteps } from '../search/prefix-search.js';
export { chooseInstanceSteps } from '../services/choose-instances.js';
export { RegionUsage } from '../usage/region-usage.js';
export { loadImportDryRun, loadRegionImports } from '../import/load-region-imports.js';
export type { ImportResult } from '../import/import-result.js';
export type { RegionImports, RegionImportsOptions } from '../import/region-imports.js';
export { ensureRegionIdentity, regionIdentity, stampFor } from '../backups/region-identity.js';
export { RegionLineage } from '../backups/region-lineage.js';
export { tombstonesOf } from '../nodes/alloc-tombstones.js';
export { currentCausesIndex, withCurrentCauses } from '../volumes/absent-volumes.js';
export { emptyVolumeWarning, nodeSuffix } from '../volumes/volume-locations.js';
export { authorizeUploadRead } from '../uploads/authorize-node.js';
export { UploadCollector } from '../uploads/upload-collector.js';
export { UploadFiles, type UploadContent } from '../uploads/upload-files.js';
export type { UploadPeer, UploadPeers } from '../uploads/upload-peers.js';
export { UploadRegistry } from '../uploads/upload-registry.js';
export { UploadReplica } from '../uploads/upload-replica.js';
export { versionsWith, type Upload } from '../uploads/upload-rows.js';
export { contentsOfNamespace } from '../jobs/namespace-contents.js';
export { deleteManyUploads, Namespaces, namespacesOf } from '../jobs/namespaces.js';
export { deleteUploadsOf } from '../uploads/upload-rows.js';
export { SchedulerThread } from '../scheduling/threads/scheduler-thread.js';
export { WaitRepair } from '../time/wait-repair.js';
export { AppKeeper } from '../apps/app-keeper.js';
export { Apps, requireApp } from '../apps/apps.js';
export { CronFollower } from '../apps/cron-follower.js';
export { readContent } from '../apps/read-app.js';
export { servingRelease } from '../apps/releases.js';
export {
  DomainOwners,
  domainsOf,
  findJob,
  readClaims,
  readIngressPolicy,
  readNamespacePolicy,
  readServedNamespaces,
  readUsageLimit,
} from '../domains/domain-owners.js';
export { selectWithinQuota, type KeptRoutes } from '../domains/kept-routes.js';
export { OwnerKeeper } from '../domains/owner-keeper.js';
export type { RoutedInstance } from '../domains/route-demands.js';
export { EvaluationRouter } from '../scheduling/evaluation-router.js';
export { requireNodeSecret } from '../nodes/node-secrets.js';
export { AclBootstrap } from '../acl/acl-bootstrap.js';
export { AclEndpoints } from '../acl/acl-endpoints.js';
export { AclPolicies } from '../acl/acl-policies.js';
export { AclRoles, roleByName } from '../acl/acl-roles.js';
export { AclTokenGc } from '../acl/acl-token-gc.js';
export { AclTokens, withRoleNames } from '../acl/acl-tokens.js';
export { FreshTokenResolver } from '../acl/fresh-token-resolver.js';
export { OneTimeTokens } from '../acl/one-time-tokens.js';
export { ownPolicyNames, ownRoleIds } from '../acl/own-rights.js';
export { StateAclSource } from '../acl/state-acl-source.js';
export { StateBackups } from '../backups/state-backups.js';
export { latestDeployment } from '../deployments/deployment-rows.js';
export { DeploymentService } from '../deployments/deployment-service.js';
export { StateBackedDeploymentStore } from '../deployments/state-backed-deployment-store.js';
export { regionError } from '../errors.js';
export { tableEvents } from '../events/event-source.js';
export { StateEvents } from '../events/state-events.js';
export type { ExaminedJob } from '../jobs/admit-job.js';
export { AllocationStops } from '../jobs/allocation-stops.js';
export { EvaluationDeletes, MAX_DELETED } from '../jobs/evaluation-deletes.js';
export { ForcedGc } from '../jobs/forced-gc.js';
export { groupSummaries, jobSummary } from '../jobs/job-summary.js';
export { NodePools, nodePoolsOf, usersOfPool } from '../jobs/node-pools.js';
export { JobParser } from '../jobs/parsing/job-parser.js';
export { spawnParserThread } from '../jobs/parsing/spawn-parser-thread.js';
export { JobPlans } from '../jobs/plan/job-plans.js';
export type { JobPlan } from '../jobs/plan/job-plans.js';
export { RegionMetrics } from '../jobs/region-metrics.js';
export { SchedulerSettings } from '../jobs/scheduler-settings.js';
export type { DispatchRequest } from '../launches/dispatch-request.js';
export { childrenOf } from '../launches/job-children.js';
export { JobDispatches } from '../launches/job-dispatches.js';
export { PeriodicJobs } from '../launches/periodic-jobs.js';
export { PeriodicLauncher } from '../launches/periodic-launcher.js';
export { awaitLeader } from '../leadership/leader-wait.js';
export { NodeDrainer } from '../nodes/node-drainer.js';
export { RPC_HOLD_MS } from '../reads/read-options.js';
export { StateReads } from '../reads/state-reads.js';
export { RegionReplication } from '../replication/region-replication.js';
export { TableReplica } from '../replication/replica.js';
export type { RegionRead, RegionSource, Replica } from '../replication/replica.js';
export {
  allocationsOfJob,
  deploymentsOfJob,
  evaluationsOfJob,
  jobOfAllocation,
  jobOfRow,
  jobVersion,
  jobVersions,
} from '../scheduling/job-rows.js';
export { LeaderPause } from '../scheduling/leader-pause.js';
export { LeaderSchedulingClient } from '../scheduling/leader-scheduling-client.js';
export { scalingEvents } from '../scheduling/scaling-events.js';
export { SchedulingEndpoints } from '../scheduling/scheduling-endpoints.js';
export { schedulerConfiguration } from '../scheduling/scheduling-state-view.js';
export { spawnSchedulerThread } from '../scheduling/threads/spawn-scheduler-thread.js';
export type { FuzzyMatch, FuzzySearchOptions } from '../search/fuzzy-search.js';
export type { Found } from '../search/prefix-search.js';
export { searchContexts } from '../search/search-contexts.js';
export { autopilotSettings, AutopilotSettings } from '../servers/autopilot-settings.js';
export { HealthWatch } from '../servers/health-watch.js';
export type { RegionServer, ServerReport } from '../servers/region-server.js';
export type { RegionHealth, ServerHealth } from '../servers/server-health.js';
export { hideInstance } from '../services/service-writes.js';
export { readVariable, variableMetadata } from '../variables/change-variable.js';
export type { VariableObstacle } from '../variables/change-variable.js';
export { VariableLocks } from '../variables/variable-locks.js';
export { Variables } from '../variables/variables.js';
export { decodeVolume, HostVolumes, unknownClaim, usersOf, withState } from '../volumes/host-volumes.js';
export { findUncertified } from '../domains/uncertified-domains.js';
