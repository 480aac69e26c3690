/**
 * What servers, the command line and the console know about the jobs of apps. Not a public API.
 * @packageDocumentation
 */
export {
  APP_META,
  BUILD_RULES,
  COMMAND_PART,
  CRON_PREFIX,
  cronId,
  isAppPart,
  isAppService,
  marksOf,
  partId,
  splitJobId,
  STEP_PART,
  stepId,
} from './app-marks.js';
