import type { ParametersAt, ReplyAt, RequestParameters } from '@steppe/api';
import { useEffect, useState } from 'preact/hooks';
import { client } from './client.js';
import { LiveQuery, NOTHING_YET, type Live, type Read } from './live-query.js';

type Queries = Map<string, { readonly query: LiveQuery<unknown>; users: number }>;

/** By path and parameters. */
const shared: Queries = new Map();

/**
 * Watches a value of the API. Components that ask for the same one share its requests.
 * @param path - `undefined` for none yet
 */
export function useLive<P extends string>(
  path: P | undefined,
  parameters?: ParametersAt<'get', P>,
): Live<ReplyAt<'get', P>> {
  const read: Read<ReplyAt<'get', P>> = (change, signal) =>
    client.page(path as P, { ...(parameters as RequestParameters), ...change } as never, { signal });
  return useQueryIn(shared, JSON.stringify([path, parameters ?? {}]), path === undefined ? undefined : read);
}

/** Watches a value that takes several requests. @param key - changes with what is read */
export function useWatch<T>(key: string, read: Read<T> | undefined): Live<T> {
  // Other components may mean something else by the same key.
  const [own] = useState<Queries>(() => new Map());
  return useQueryIn(own, key, read);
}

function useQueryIn<T>(queries: Queries, key: string, read: Read<T> | undefined): Live<T> {
  const [shown, setShown] = useState<{ readonly key: string; readonly live: Live<T> }>();
  useEffect(() => {
    if (read === undefined) return setShown(undefined);
    const entry = queries.get(key) ?? { query: new LiveQuery<unknown>(read), users: 0 };
    queries.set(key, entry);
    entry.users += 1;
    const show = (): void => setShown({ key, live: entry.query.live.value as Live<T> });
    show();
    const unsubscribe = entry.query.live.onChange(show);
    return () => {
      unsubscribe();
      entry.users -= 1;
      if (entry.users > 0) return;
      entry.query.stop();
      queries.delete(key);
    };
  }, [key, read === undefined]);
  return shown?.key === key ? shown.live : NOTHING_YET;
}
