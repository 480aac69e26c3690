/** Shared among Steppe's packages; not a public API. */
export { EVENT_CURSORS } from '../events/subscribers/event-cursors.js';
export { EventSubscriptions } from '../events/subscribers/event-subscriptions.js';
export { examineWithRules } from '../jobs/admission/examine-with-rules.js';
export { JobAdmissions } from '../jobs/admission/job-admissions.js';
export { EVENT_SOURCES } from '../events/built-in-sources.js';
export { normalizeStoredJob } from '../jobs/admit-job.js';
export type { ScaleRequest } from '../jobs/job-registry.js';
export { JobTallyCache } from '../jobs/job-tally-cache.js';
export { NodeOperations } from '../jobs/node-operations.js';
export { DiskHandovers } from '../nodes/disk-handovers.js';
export { SelfDrains } from '../nodes/self-drains.js';
export { restoreRegion } from '../backups/restore-region.js';
export { SEARCH_CONTEXTS } from '../search/built-in-contexts.js';
export { PublishedKeys } from '@steppe/region-client/internal';
export type { JobAuthor } from '../jobs/store-job.js';
export { discardUnreadableRow, unreadableRows } from '../unreadable/unreadable-rows.js';
