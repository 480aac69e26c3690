/**
 * Shared with Steppe's other packages. Not a public API: it may change in any release.
 * @packageDocumentation
 */
export { NOMAD_VERSIONS } from '../memberlist/options.js';
export { decodePacketMessage, encodePacketMessage, encodeStreamMessage } from '../wire/memberlist-codec.js';
export { encodeSerfMessage } from '../wire/serf-codec.js';
export { encodeTags } from '../wire/tags.js';
