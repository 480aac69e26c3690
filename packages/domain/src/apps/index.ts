/**
 * What servers, the command line and the console know about the jobs of apps. Not a public API.
 * `@steppe/api` bundles this entry, so its modules import nothing.
 * @packageDocumentation
 */
export {
  APP_META,
  BUILD_RULES,
  buildRulesOf,
  COMMAND_PART,
  CRON_PREFIX,
  cronId,
  hasAppMark,
  isAppPart,
  isAppService,
  marksOf,
  namesBuildRules,
  partId,
  restartsUnhealthy,
  splitJobId,
  STEP_PART,
  stepId,
  variablePath,
} from './app-marks.js';
export { prefersDifferentNodes, startsReplacementFirst } from './app-placement.js';
export { isIngress } from './ingress-job.js';
export { changedValues, revertedValues, splitStored, withStored } from './task-env.js';
export { CRASH_SERIES_MS, recentCrashes } from './crashes.js';
export { HELPER_DIRECTORY, HELPER_VERSION, runsFaultyHelper, servesFiles } from './helper-faults.js';
export { describeFailures, describeTraffic } from './traffic-text.js';
