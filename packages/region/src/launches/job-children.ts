import type { Job, JobKey } from '@steppe/domain';
import { JOB_VERSIONS, JOBS, type JobRow, type StateReader, type StateTransaction } from '@steppe/state';
import { JOB_CHILDREN, jobKey, jobVersionKey, type JobChildrenRow } from '@steppe/state/internal';

/** In the id of a child, one of these follows the id of its parent. */
const KINDS = ['periodic', 'dispatch'] as const;
type Kind = (typeof KINDS)[number];

/** The first part of the ids of a job's children. */
export const childPrefix = (parentId: string, kind: Kind): string => `${parentId}/${kind}-`;

/** The stored jobs that were launched from a job, the newest first. */
export function* childrenOf(reader: StateReader, parent: JobKey): Generator<JobRow, undefined> {
  for (const kind of KINDS) {
    const prefix = jobKey({ namespace: parent.namespace, id: childPrefix(parent.id, kind) });
    for (const row of reader.range(JOBS, { prefix, reverse: true })) {
      // The children of children have the same prefix, and users may choose such an id.
      if (reader.get(JOB_VERSIONS, jobVersionKey(row, row.version))?.parentId === parent.id) yield row;
    }
  }
}

type Counts = Readonly<Record<'pending' | 'running' | 'dead', number>>;
const NONE: Counts = { pending: 0, running: 0, dead: 0 };

/** The number of a job's children by status. */
export const childCounts = (reader: StateReader, parent: JobKey): Counts =>
  reader.get(JOB_CHILDREN, jobKey(parent)) ?? NONE;

/** Whether a child is pending or running. */
export function hasActiveChild(reader: StateReader, parent: JobKey): boolean {
  const { pending, running } = childCounts(reader, parent);
  if (pending + running === 0) return false;
  for (const { status } of childrenOf(reader, parent)) if (status !== 'dead') return true;
  return false;
}

/** Counts the children that a new job already has: those of a deleted job with the same id. */
export function countEarlierChildren(tx: StateTransaction, parent: JobKey): void {
  const counts = { ...NONE };
  for (const { status } of childrenOf(tx, parent)) if (isCounted(status)) counts[status] += 1;
  if (counts.pending + counts.running + counts.dead > 0) putCounts(tx, parent, counts);
}

/**
 * Updates the counts of a job's parent. A deleted child counts as dead.
 * @param change - the job's status `before` and `after`; `undefined` for a new job
 */
export function countChild(
  tx: StateTransaction,
  { namespace, parentId }: Pick<Job, 'namespace' | 'parentId'>,
  { before, after }: { readonly before: string | undefined; readonly after: string },
): void {
  const parent = { namespace, id: parentId };
  if (parentId === '' || before === after || tx.get(JOBS, jobKey(parent)) === undefined) return;
  const { pending, running, dead } = childCounts(tx, parent);
  const counts = { pending, running, dead };
  if (isCounted(before)) counts[before] = Math.max(0, counts[before] - 1);
  if (isCounted(after)) counts[after] += 1;
  putCounts(tx, parent, counts);
}

const isCounted = (status: string | undefined): status is keyof Counts => status !== undefined && status in NONE;

const putCounts = (tx: StateTransaction, { namespace, id }: JobKey, counts: Counts): void =>
  tx.put(JOB_CHILDREN, { namespace, id, ...counts } satisfies Omit<JobChildrenRow, 'createIndex' | 'modifyIndex'>);
