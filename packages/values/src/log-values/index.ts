/**
 * Reads the values that programs log, which may be anything, and redacts their credentials. Not a public API.
 * @packageDocumentation
 */
export { AGENT_SECRET_KEYS, mergeFields, redactForInspection } from './agent-loggers.js';
export { isError, readMember, UNREADABLE } from './read-fields.js';
export { Redactor } from './redactor.js';
export { TOO_LARGE, ValueWalk } from './value-walk.js';
