/**
 * What Steppe's own clients share. Not a public API.
 * @packageDocumentation
 */
// The console imports only this package.
export {
  cronId,
  describeFailures,
  describeTraffic,
  recentCrashes,
  isAppPart,
  isAppService,
  marksOf,
  revertedValues,
  splitJobId,
  STEP_PART,
  stepId,
} from '#app-marks';
export { decodeText } from '#decode-text';
export { readDrainWarnings } from './drain-warnings.js';
export { ifUnchanged } from './if-unchanged.js';
export { isRefusal, statusOf } from './is-refusal.js';
export { unlessDenied, unlessMissing, unlessNodeAway } from './optional-replies.js';
export { readPurgeWarning } from './purge-warning.js';
export { describeRelease, revertTarget } from './release-text.js';
export { awaitHealthy, findActiveDeployment, reasonNotToRestart, restartUntilHealthy } from './restart-rules.js';
export { sendSteppeOnly } from './steppe-only.js';
export { reportIn } from '../errors.js';
export { fetchTransport } from '../fetch-transport.js';
