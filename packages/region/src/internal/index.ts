/** Shared among Steppe's packages; not a public API. */
export { EVENT_CURSORS } from '../events/subscribers/event-cursors.js';
export { EventSubscriptions } from '../events/subscribers/event-subscriptions.js';
export { examineWithRules } from '../jobs/admission/examine-with-rules.js';
export { JobAdmissions } from '../jobs/admission/job-admissions.js';
