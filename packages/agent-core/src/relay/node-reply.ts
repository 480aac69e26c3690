import type { RelayHead } from './relay-method.js';

/**
 * Headers that routes of nodes set. Others, such as `Location` and `Set-Cookie`, would take effect for the server's
 * origin.
 */
const NODE_HEADERS = /^(?:content-type|content-disposition|cache-control|retry-after|x-(?:nomad|steppe)-[\w-]+)$/i;
/** Types that browsers never run scripts in. */
const INERT_TYPES =
  /^(?:application\/(?:json|x-ndjson|octet-stream)|text\/(?:plain|event-stream))(?:; ?charset=utf-8)?$/;
/** Gives a page an opaque origin. Flame graphs need scripts. */
const SANDBOX = 'sandbox allow-scripts';

/**
 * Restricts the head of a node's reply. The server sends the reply from its own origin, where the web console keeps the
 * tokens of users.
 */
export function restrictNodeHead(head: RelayHead): RelayHead {
  const entries = Object.entries(head.headers).filter(([name]) => NODE_HEADERS.test(name));
  const types = entries.filter(([name]) => name.toLowerCase() === 'content-type');
  const isInert = head.isEmpty === true || (types.length > 0 && types.every(([, type]) => INERT_TYPES.test(type)));
  const guards = { 'X-Content-Type-Options': 'nosniff', ...(isInert ? {} : { 'Content-Security-Policy': SANDBOX }) };
  return { ...head, headers: { ...Object.fromEntries(entries), ...guards } };
}
