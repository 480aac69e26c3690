/**
 * Shared with Steppe's other packages. Not a public API.
 * @packageDocumentation
 */
export { notifiedAlerts } from './alert-state.js';
export { digest } from './alert.js';
export { installWatcher, renewWatcher } from './job/install-watcher.js';
export { tryDelivery } from './job/try-delivery.js';
export { removeWatcher } from './job/manage-watcher.js';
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
export { criticalFirst, type Notification } from './notification.js';
export { createDelivery, hostOf, type Receiver } from './receivers/delivery.js';
export { alertJson, FORMAT_NAMES, formatOf } from './receivers/formats.js';
export { notificationText } from './receivers/notification-text.js';
export { POLL_MS } from './timings.js';
export { Watcher, watchRegion } from './watcher.js';
