import { joinHostPort } from '@steppe/values/internal';

/** The attribute with the IP address at which hosts outside a node's network reach it, if it has one. */
export const OUTER_ADDRESS_ATTRIBUTE = 'unique.network.outer-address';

/** The gossip tag with the same for a server. The ports are those of its inner address. */
export const OUTER_ADDRESS_TAG = 'outer_addr';

/** The gossip tag with the address on the interface of a server that advertises its outer one. Its neighbours see that. */
export const INNER_ADDRESS_TAG = 'inner_addr';

/** One of a server's `host:port` as hosts outside its network dial it; `undefined` if they have no other way. */
export function outerEndpoint(inner: string, tags: Readonly<Record<string, string>>): string | undefined {
  const host = tags[OUTER_ADDRESS_TAG] ?? '';
  const outer = joinHostPort(host, Number(inner.slice(inner.lastIndexOf(':') + 1)));
  return /^[\da-f.:]+$/i.test(host) && outer !== inner ? outer : undefined;
}
