/**
 * The decoding of text and of streams, which `@steppe/api` bundles for browsers too. Not a public API.
 * @packageDocumentation
 */
export { decodeAsciiText, decodeText } from './decode-text.js';
export { ObjectSplitter } from './object-splitter.js';
