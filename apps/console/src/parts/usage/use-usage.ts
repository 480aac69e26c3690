import type { JobUsage, NodeUsage } from '@steppe/api';
import { useMemo } from 'preact/hooks';
import { client } from '../../data/client.js';
import { batchesOf } from './batches.js';
import { usePolled } from './use-polled.js';

/** Only jobs have a namespace; their `Total` is a limit. */
export type CurrentUsage = Pick<NodeUsage, 'CPU' | 'Memory'> & Partial<Pick<JobUsage, 'Namespace'>>;

interface JobName {
  readonly ID: string;
  readonly Namespace: string;
}

type Row = CurrentUsage & { readonly ID: string };

const PAUSE_MS = 10_000;

const keyOf = (id: string, namespace = ''): string => `${namespace}/${id}`;

/** Polls the rows with these IDs. After a failure there are none, because a bar cannot show that it is stale. */
function useRows(
  ids: readonly string[],
  scope: string,
  read: (id: readonly string[], signal: AbortSignal) => Promise<readonly Row[]>,
): ReadonlyMap<string, Row> {
  const sorted = ids.toSorted();
  const readAll = async (signal: AbortSignal): Promise<readonly Row[]> => {
    const rows: Row[] = [];
    for (const batch of batchesOf(sorted)) rows.push(...(await read(batch, signal)));
    return rows;
  };
  const { value, error } = usePolled(ids.length === 0 ? undefined : JSON.stringify([scope, sorted]), readAll, PAUSE_MS);
  const rows = error === undefined ? value : undefined;
  return useMemo(() => new Map(rows?.map((row) => [keyOf(row.ID, row.Namespace), row])), [rows]);
}

/** The current usage of the nodes on one page of a list. */
export function useNodeUsage(ids: readonly string[]): (id: string) => CurrentUsage | undefined {
  const rows = useRows(ids, '', (id, signal) => client.get('/v1/nodes/usage', { id }, { signal }));
  return (id) => rows.get(keyOf(id));
}

/** The current usage of the jobs on one page of a list. */
export function useJobUsage(jobs: readonly JobName[]): (job: JobName) => CurrentUsage | undefined {
  const [only = '*', ...others] = new Set(jobs.map(({ Namespace }) => Namespace));
  const namespace = others.length === 0 ? only : '*';
  const rows = useRows(
    jobs.map(({ ID }) => ID),
    namespace,
    (id, signal) => client.get('/v1/jobs/usage', { id, namespace }, { signal }),
  );
  return ({ ID, Namespace }) => rows.get(keyOf(ID, Namespace));
}
