/**
 * What the browser entries of Steppe's other packages use. The other entries import modules of Node.js, which bundlers
 * refuse even if they are unused. Not a public API.
 * @packageDocumentation
 */
export { LRUCache } from '../cache/lru-cache.js';
export { checkOptions } from '../options/check-options.js';
export { SteppeError, errorMessage, isSteppeError } from '../errors/steppe-error.js';
export { compareBytes } from '../text/byte-order.js';
export { similarWord } from '../text/similar-word.js';
export { cleanText } from '../text/decode-text.js';
export { shorten, shortenQuoted } from '../text/shorten.js';
export { bindMethods } from '../types/bind-methods.js';
export { groupBy } from '../types/group-by.js';
