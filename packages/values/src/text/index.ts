/**
 * The decoding of text, which `@steppe/api` bundles for browsers too. Not a public API.
 * @packageDocumentation
 */
export { decodeAsciiText, decodeText } from './decode-text.js';
