import type { Reply } from './reply.js';

/** Headers that act on the origin or the connection of the forwarding agent. */
const RESERVED =
  /^(access-control-.*|alt-svc|clear-site-data|connection|content-length|location|refresh|service-worker-allowed|set-cookie|strict-transport-security|trailer|transfer-encoding|upgrade)$/i;
/** Types that browsers never run. */
const INERT = /^(application\/(json|octet-stream|x-ndjson)|text\/(plain|event-stream))(; ?charset=[\w-]+)?$/i;
const POLICY = 'content-security-policy';
/** Gives a page an origin of its own, without access to the token that the console keeps. Flame graphs need scripts. */
const SANDBOX = 'sandbox allow-scripts';

/** Prepares the reply of a client node, which is not trusted, for being sent under the origin of a server. */
export function confinedReply(reply: Reply): Reply {
  if ('status' in reply && !(reply.status >= 200 && reply.status < 600)) {
    throw new Error(`the node replied with the invalid status ${reply.status}`);
  }
  const headers = Object.entries(reply.headers ?? {}).filter(([name]) => !RESERVED.test(name));
  const valuesOf = (wanted: string): readonly string[] =>
    headers.filter(([name]) => name.toLowerCase() === wanted).map(([, value]) => value);
  const types = valuesOf('content-type');
  if (reply.kind === 'empty' || (types.length > 0 && types.every((type) => INERT.test(type)))) {
    return { ...reply, headers: Object.fromEntries(headers) };
  }
  const others = Object.fromEntries(headers.filter(([name]) => name.toLowerCase() !== POLICY));
  // Browsers enforce each policy of a list.
  return { ...reply, headers: { ...others, 'Content-Security-Policy': [SANDBOX, ...valuesOf(POLICY)].join(', ') } };
}
