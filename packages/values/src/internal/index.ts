/**
 * Shared with Steppe's other packages. Not a public API.
 * @packageDocumentation
 */
export type { Member, MemberStatus, ProtocolRange } from '../member/member.js';
export { REDACTED } from '../secret/secret.js';
export { escapeHtml } from '../text/escape-html.js';
export { patternSize } from '../pattern/pattern-size.js';
export { checkOptions } from '../options/check-options.js';
