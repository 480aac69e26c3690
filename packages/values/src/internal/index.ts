/**
 * Shared with Steppe's other packages. Not a public API.
 * @packageDocumentation
 */
export type { Member, MemberStatus, ProtocolRange } from '../member/member.js';
export { REDACTED } from '../secret/secret.js';
export { isSecretName } from '../secret/secret-name.js';
export { wildcardMatcher } from '../text/wildcard.js';
export { decodeExactText, decodeTextStream, hasByteOrderMark } from '../text/decode-text.js';
export { readTextFile } from '../text/read-text-file.js';
export { escapeHtml } from '../text/escape-html.js';
export { patternSize } from '../pattern/pattern-size.js';
export { checkOptions } from '../options/check-options.js';
export { bracketHost, joinHostPort, unbracketHost } from '../addresses/host-port.js';
export { formatDurationMs } from '../time/go-duration.js';
export { isObject } from '../types/is-object.js';
export { describeIssue, isUnknownKey, locateIssue } from '../schema/config-schema.js';
export type { ConfigIssue, ConfigSchema } from '../schema/config-schema.js';
export { LRUCache } from '../cache/lru-cache.js';
export { NumberLiteral, parseExactJson } from '../json/exact-json.js';
export { isPrivateAddress, isPublicAddress, privateAddress } from '../addresses/interfaces.js';
export { jsonProblem } from '../json/json-problem.js';
export { contract } from '../contract/contract-namespace.js';
export type { Contract } from '../contract/contract.js';
export type { Place } from '../contract/place.js';
export { strictProblem } from '../contract/strict-option.js';
export {
  BUILT_IN_HEADER,
  isReserved,
  reservedName,
  unreservedName,
} from '../text/reserved-name.js';
export { originalOf, viewOf } from '../contract/view.js';
export { withErrorPrefix } from '../errors/error-prefix.js';
export { fileProblem } from '../errors/file-problem.js';
export { formatBytes, MIB } from '../text/format-bytes.js';
export { oneLine, printable } from '../text/printable.js';
export { bindMethods } from '../types/bind-methods.js';
export { groupBy, type Some } from '../types/group-by.js';
export { lazyLibrary } from '../loading/lazy-library.js';
export type { ValuesErrorDetail } from '../errors/errors.js';
export { encodeNumber, quote, sortedKeys } from '../json/json.js';
export { editDistance } from '../text/edit-distance.js';
export { isUrl, URL_NOT_READ } from '../text/url.js';
export { needsYamlEscapes } from '../text/yaml-string.js';
export { MONTHS, WEEKDAYS } from '../time/calendar-names.js';
export { ZERO_TIME_NS } from '../time/rfc3339.js';
export { parseCores, coresText } from '../text/core-list.js';
export { isSshDestination } from '../addresses/ssh-destination.js';
export { compareVersionTexts, parseVersionRange, parseVersion, type VersionRange } from '../text/version.js';
