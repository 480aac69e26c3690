/**
 * How Steppe's own clients read errors. Not a public API.
 * @packageDocumentation
 */
export { isRefusal, statusOf } from './is-refusal.js';
export { unlessDenied, unlessMissing } from './optional-replies.js';
export { sendSteppeOnly } from './steppe-only.js';
