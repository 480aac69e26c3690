/**
 * Values shared by all packages: errors with codes, and Go's durations, quoting, timestamps and regular expressions.
 * @packageDocumentation
 */
export { SteppeError, isSteppeError, errorMessage } from './errors/steppe-error.js';
export type { ErrorDetail } from './errors/steppe-error.js';
export { shareClass } from './types/share-class.js';
export { Secret } from './secret/secret.js';
export { decodeAsciiText, decodeText } from './text/decode-text.js';
export { parseGoBool, parseGoInt, goQuote } from './text/go-text.js';
export { shorten, shortenQuoted } from './text/shorten.js';
export { similarWord } from './text/similar-word.js';
export { compareBytes } from './text/byte-order.js';
export { capitalize, lowerCase, upperCase } from './text/letter-case.js';
export { trimCharacters, trimSpace } from './text/trim.js';
export { decodeBase64 } from './text/base64.js';
export { der, readDer } from './der/der.js';
export type { DerValue } from './der/der.js';
export { encodePem } from './der/pem.js';
export { quoteJson } from './text/quote-json.js';
export { quoteYaml, yamlBlock } from './text/yaml-string.js';
export { parseGoDuration, formatGoDuration, nanosecondsToMs, msToNanoseconds } from './time/go-duration.js';
export { formatRfc3339, parseRfc3339 } from './time/rfc3339.js';
export { compilePattern, patternOrProblem } from './pattern/text-pattern.js';
export type { CompiledPattern, PatternMatch, TextPattern } from './pattern/text-pattern.js';
export { parseGoFlags } from './flags/go-flags.js';
export type { FlagKind, FlagSpec, FlagTable, FlagValues, ParsedFlags } from './flags/go-flags.js';
export { encodeJson, JsonSnapshot } from './json/json.js';
export type { JsonEncodeOptions } from './json/json.js';
export { findAddresses } from './addresses/find-addresses.js';
export type { InterfaceAddress, Interfaces } from './addresses/interfaces.js';
