import type { ApiClient, RequestOptions } from '@steppe/api';
import { evenPrefix } from './id-lookup.js';
import type { ObjectKind } from './object-kind.js';

interface Names {
  readonly names: readonly string[];
  /** Whether the list has further pages. */
  readonly hasMore: boolean;
}

/** IDs or names of one kind that start with the prefix. */
export async function listNames(
  client: ApiClient,
  { isUuid, list }: ObjectKind,
  prefix: string,
  { pageSize, ...options }: RequestOptions & { readonly pageSize?: number } = {},
): Promise<Names> {
  // Only hexadecimal digits can match a UUID.
  if (isUuid && !/^[0-9a-f]{0,32}$/i.test(prefix.replaceAll('-', ''))) return { names: [], hasMore: false };
  const query = {
    ...(isUuid ? client.anyNamespace : {}),
    ...(pageSize === undefined ? {} : { per_page: pageSize }),
    prefix: isUuid ? evenPrefix(prefix) : prefix,
  };
  const { value, nextToken } = await list(client, query, options);
  const start = isUuid ? prefix.toLowerCase() : prefix;
  return { names: value.filter((name) => name.startsWith(start)), hasMore: nextToken !== undefined };
}
