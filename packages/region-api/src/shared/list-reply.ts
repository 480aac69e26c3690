import type { ApiRequest, Reply } from '@steppe/http';
import { JSON_TYPE, whenReady } from '@steppe/http/internal';
import type { StateRead } from '@steppe/region';
import type { EncodedLists, ListIdentity, ListRows } from './encoded-lists.js';
import { readHeaders } from './read-headers.js';

export interface ListSource {
  readonly read: Omit<StateRead<unknown>, 'value'>;
  /** See {@link ListIdentity}. */
  readonly version: unknown;
  /** Everything that the list depends on, besides the common parameters of the request. */
  readonly parameters: ListIdentity['query'];
}

/**
 * Responds with one page of a list, which is encoded once for all identical requests.
 * @param list - reads the page
 */
export function listReply(
  lists: EncodedLists,
  { common, query: { pretty } }: ApiRequest,
  { read, version, parameters }: ListSource,
  list: () => ListRows,
): Reply | Promise<Reply> {
  const { prefix, filter, nextToken: from, perPage, reverse } = common;
  const query = [prefix, filter, from, perPage, reverse, ...parameters];
  return whenReady(lists.encoded({ query, version, pretty }, list), ({ body, nextToken }) => {
    const headers = { 'Content-Type': JSON_TYPE, ...readHeaders(read, nextToken) };
    return { kind: 'bytes', status: 200, body, headers, isShared: true };
  });
}
