/**
 * The rules of a region, without HTTP: jobs, nodes, scheduling, ACL objects, replication, events, search, and the identities of tasks.
 * @packageDocumentation
 */
export { Deployments } from './deployments/deployments.js';
export type { DeploymentWrite, ReportedHealth } from './deployments/deployments.js';
export { REGION_ERRORS } from './errors.js';
export type { RegionErrorCode } from './errors.js';
export type { EventSource } from './events/event-source.js';
export { JobRegistry } from './jobs/job-registry.js';
export type { JobWrite } from './jobs/job-registry.js';
export type { JobSettings } from './jobs/job-settings.js';
export type { ParseRequest, ParserThreadPort } from './jobs/parsing/parser-messages.js';
export { AllocReports } from './nodes/alloc-reports.js';
export { NodeAllocations } from './nodes/node-allocations.js';
export { NodeAvailability } from './nodes/node-availability.js';
export type { DrainRequest, NodeChange } from './nodes/node-availability.js';
export { NodeRegistry } from './nodes/node-registry.js';
export type { BlockingReadOptions, ReadOptions, StateRead } from './reads/read-options.js';
export { readJob } from './scheduling/job-rows.js';
export { SchedulingService } from './scheduling/scheduling-service.js';
export { StateBackedSchedulingStore } from './scheduling/state-backed-scheduling-store.js';
export { SchedulerThreads } from './scheduling/threads/scheduler-threads.js';
export type { SchedulerThreadPort } from './scheduling/threads/thread-messages.js';
export type { SearchContext } from './search/search-context.js';
export { SearchScope } from './search/search-scope.js';
export { SigningKeys } from './workload/signing-keys.js';
export { WorkloadTokens } from './workload/workload-tokens.js';
