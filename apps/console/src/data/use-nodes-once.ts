import type { NodeListStub } from '@steppe/api';
import { useEffect, useState } from 'preact/hooks';
import { client } from './client.js';
import { equals } from './filter.js';
import { onSession } from './session.js';

const NONE: readonly NodeListStub[] = [];

/**
 * Reads nodes once, for what rarely changes, such as their names. There are none if the token may not read them.
 * @param filter - empty for all nodes; `undefined` for none
 */
export function useNodesOnce(filter: string | undefined): readonly NodeListStub[] {
  const [nodes, setNodes] = useState(NONE);
  const [session, setSession] = useState(0);
  useEffect(() => onSession(() => setSession((count) => count + 1)), []);
  useEffect(() => {
    if (filter === undefined) return setNodes(NONE);
    const leave = new AbortController();
    const { signal } = leave;
    void client
      .get('/v1/nodes', filter === '' ? {} : { filter }, { signal })
      .catch(() => NONE)
      .then((found) => signal.aborted || setNodes(found));
    return () => leave.abort();
  }, [filter, session]);
  return nodes;
}

/** The names of a page of nodes, by their IDs. */
export function useNodeNames(ids: readonly string[]): ReadonlyMap<string, string> {
  const filter = [...new Set(ids)]
    .toSorted()
    .map((id) => equals('ID', id))
    .join(' or ');
  return new Map(useNodesOnce(filter || undefined).map(({ ID, Name }) => [ID, Name]));
}
