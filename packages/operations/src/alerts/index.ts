/**
 * Shared with Steppe's other packages. Not a public API.
 * @packageDocumentation
 */
export { POLL_MS } from './advance.js';
export { JobState } from './job/job-state.js';
export { runWatcher } from './job/run-watcher.js';
export { NOT_ENABLED, readWatcher } from './job/stored-watcher.js';
export {
  DELIVERED,
  FAILURE_PATHS,
  NOTIFICATIONS,
  readSettings,
  readVariable,
  settingsPath,
  STATE_PATH,
  TRIAL_JOB,
  writeSettings,
  type Settings,
} from './job/variables.js';
export { placementOf, trialJob, WATCHER_POLICY, WATCHER_TASK, watcherJob, type Placement } from './job/watcher-job.js';
export type { Notice } from './notice.js';
export { createDelivery, hostOf, type Receiver } from './receivers/delivery.js';
export { findingJson, FORMAT_NAMES, formatOf } from './receivers/formats.js';
export { criticalFirst, noticeText } from './receivers/notice-text.js';
export { Watcher, watchRegion } from './watch-region.js';
export { digest, heldFindings } from './watch-state.js';
