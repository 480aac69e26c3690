import type { ApiRequest, Reply } from '@steppe/http';
import { JSON_TYPE, whenReady } from '@steppe/http/internal';
import type { StateRead } from '@steppe/region';
import { REQUEST_SLICER, type Steps } from '@steppe/runtime/internal';
import type { EncodedLists, ListIdentity } from './encoded-lists.js';
import { encodeList, type EncodedList } from './list-body.js';
import { ListReader } from './list-reader.js';
import type { Listing } from './listing.js';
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
  request: ApiRequest,
  { read, version, parameters }: ListSource,
  list: () => Steps<Listing>,
): Reply | Promise<Reply> {
  const { prefix, filter, nextToken: from, perPage, reverse } = request.common;
  const query = [prefix, filter, from, perPage, reverse, ...parameters];
  const encoded = lists.encoded({ query, version, pretty: request.query.pretty }, list, request);
  return whenReady(encoded, (page) => replyOf(request, read, page, { isShared: true }));
}

/** Responds with a list that is not cached. Returns synchronously if the list takes only a moment. */
export function jsonList(request: ApiRequest, read: ListSource['read'], list: Steps<Listing>): Reply | Promise<Reply> {
  const encoded = REQUEST_SLICER.run(encodeList(list, { pretty: request.query.pretty }), request);
  return whenReady(encoded, (page) => replyOf(request, read, page, { isShared: false }));
}

function replyOf(
  request: ApiRequest,
  read: ListSource['read'],
  { body, nextToken }: EncodedList,
  { isShared }: { readonly isShared: boolean },
): Reply {
  const headers = readHeaders(read, nextToken);
  headers['Content-Type'] = JSON_TYPE;
  if (body instanceof Uint8Array) return { kind: 'bytes', status: 200, body, headers, isShared };
  const reader = new ListReader(body, request);
  return { kind: 'chunks', status: 200, headers, body: reader, signal: reader.expired };
}
