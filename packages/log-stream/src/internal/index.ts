/**
 * Shared with the agent. Not a public API.
 * @packageDocumentation
 */
export { parseFollowParameters } from '../http/follow-parameters.js';
export type { FollowParameters } from '../http/follow-parameters.js';
export { acceptedEncoding, CONTENT_TYPES, resumedAt, selectedRecords } from '../http/follow-request.js';
export { guardOutput } from '../output/guarded-output.js';
