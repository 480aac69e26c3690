/**
 * What Steppe's own clients share. Not a public API.
 * @packageDocumentation
 */
export { readDrainWarnings } from './drain-warnings.js';
export { isRefusal, statusOf } from './is-refusal.js';
export { unlessDenied, unlessMissing } from './optional-replies.js';
export { sendSteppeOnly } from './steppe-only.js';
