/**
 * Shared with Steppe's other packages. Not a public API: it may change in any release.
 * @packageDocumentation
 */
export { parseJsonDocument } from '../hcl1/json-parser.js';
