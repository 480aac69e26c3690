/**
 * Shared with Steppe's other packages. Not a public API: it may change in any release.
 * @packageDocumentation
 */
export { PROGRAM_FLAGS } from '../program/program-flags.js';
export { formatSpan } from '../text/format-span.js';
