import type { JobKey } from '@steppe/domain';
import type { RowIndexes, StateSnapshot, Table, WatchTarget } from '@steppe/state';
import { jobKey } from '@steppe/state/internal';

/** Every row that an answer is made of, and those that decide which they are. */
export type Targets = readonly WatchTarget[] | ((snapshot: StateSnapshot) => readonly WatchTarget[]);

const EXISTENCE: Pick<WatchTarget, 'matters' | 'rowIndex'> = {
  matters: (before, after) => before?.createIndex !== after?.createIndex,
  rowIndex: ({ createIndex }) => createIndex,
};

/** The creation and deletion of a row, but not its updates. */
export const existenceOf = (table: Table, key: string): WatchTarget => ({ table, key, ...EXISTENCE });

/** Narrows a target to the rows of a job. Its table needs the index `job`. */
export const ofJob = (target: WatchTarget, job: JobKey): WatchTarget => ({
  ...target,
  where: { index: 'job', value: jobKey(job) },
});

/** Narrows a target to a namespace, unless that is `*`. */
export const inNamespace = (target: WatchTarget, namespace: string): WatchTarget =>
  namespace === '*' ? target : { ...target, namespace };

/** The rows of a list: those whose keys have the prefix, if there is one, or else those of the namespace. */
export const listed = (table: Table, namespace: string, prefix: string): WatchTarget =>
  prefix === '' ? inNamespace({ table }, namespace) : { table, prefix };

/** A `matters` for the rows that pass a test. Each call makes a function that runs separately for every change. */
export const onlyRows =
  <Row extends RowIndexes>(isShown: (row: Row) => boolean) =>
  (before: Row | undefined, after: Row | undefined): boolean =>
    (before !== undefined && isShown(before)) || (after !== undefined && isShown(after));
