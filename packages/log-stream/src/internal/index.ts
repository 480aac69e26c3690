/**
 * Shared with the agent. Not a public API.
 * @packageDocumentation
 */
export { parseFollowParameters } from '../http/follow-parameters.js';
export type { FollowParameters } from '../http/follow-parameters.js';
export { acceptedEncoding, CONTENT_TYPES, resumedAt, selectedRecords } from '../http/follow-request.js';
export { gapLine } from '../follow/item-writer.js';
export { LOG_PART } from '../hub/bound-sinks.js';
export { guardOutput } from '../output/guarded-output.js';
export { validateServiceName } from '../export/service-name.js';
export { logFilePath } from '../file/rotating-log-file.js';
export { MemoryRing } from '../history/memory-ring.js';
export { encodeFrame } from '../wire/frame.js';
