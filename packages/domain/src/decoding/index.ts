/**
 * Decodes JSON from files and other programs with Valibot. Not a public API. It is an entry of its own, so that importing
 * it loads nothing else of this package.
 * @packageDocumentation
 */
export { decodeJson, decodeValue, tryDecodeJson, tryDecodeValue } from './decode-json.js';
export { JSON_OBJECT, jsonMap, jsonObject, lenient } from './json-schemas.js';
