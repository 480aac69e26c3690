import type { Allocation, Job } from '@steppe/domain';
import { isClientTerminal, uploadDigestsOf } from '@steppe/domain/internal';
import { JOB_VERSIONS, type RowIndexes, type StateReader, type StateTransaction, type Table } from '@steppe/state';
import { APP_CONTENTS, jobKey, uploadKey, UPLOADS, type UploadRow } from '@steppe/state/internal';
import { goQuote } from '@steppe/values';
import { regionError } from '../errors.js';

/** Time for the caller to send the job's other uploads, and the job. */
export const LEASE_MS = 3_600_000;

/** Keeps the transaction of a job within the limits of etcd. Further leases expire by themselves. */
const MAX_ENDED_LEASES = 16;

/** Keeps a tombstone small. */
const MAX_POSTSTOP_UPLOADS = 16;

export type Upload = Pick<UploadRow, 'namespace' | 'digest' | 'size'>;

/** The job versions that name an upload, themselves or in the cron jobs of their release. */
export function* versionsWith(reader: StateReader, upload: Upload): Iterable<Pick<Job, 'id' | 'version'>> {
  yield* reader.find(JOB_VERSIONS, 'upload', uploadKey(upload));
  yield* reader.find(APP_CONTENTS, 'upload', uploadKey(upload));
}

/** Whether a job version names an upload. An unreadable one may name any of its namespace. */
export function isInUse(reader: StateReader, upload: Upload): boolean {
  const [version] = versionsWith(reader, upload);
  const unreadable = [JOB_VERSIONS, APP_CONTENTS].flatMap((table) => [...reader.unreadable(table).keys()]);
  return version !== undefined || unreadable.some((key) => key.startsWith(`${upload.namespace}/`));
}

/**
 * What {@link isInUse} finds, for a caller that cannot keep the state: the keys of the uploads that job versions name,
 * and the namespaces that have an unreadable version.
 */
export function uploadUses(reader: StateReader): readonly string[] {
  const usesIn = <Row extends RowIndexes>(table: Table<Row>): readonly string[] => [
    ...reader.rows(table).flatMap((row) => table.indexes['upload']?.values(row) ?? []),
    ...Array.from(reader.unreadable(table).keys(), (key) => key.slice(0, key.indexOf('/'))),
  ];
  return [...usesIn(JOB_VERSIONS), ...usesIn(APP_CONTENTS)];
}

/** The keys of the uploads that an allocation still needs when it is purged. */
export function poststopUploads(reader: StateReader, allocation: Allocation): readonly string[] {
  if (isClientTerminal(allocation)) return [];
  const { namespace, jobId, jobModifyIndex, taskGroup } = allocation;
  const group = [...reader.find(JOB_VERSIONS, 'job', jobKey({ namespace, id: jobId }))]
    .find(({ modifyIndex }) => modifyIndex === jobModifyIndex)
    ?.taskGroups.find(({ name }) => name === taskGroup);
  if (group === undefined) return [];
  const tasks = group.tasks.filter(({ lifecycle }) => lifecycle?.hook === 'poststop');
  return uploadDigestsOf([{ ...group, tasks }])
    .slice(0, MAX_POSTSTOP_UPLOADS)
    .map((digest) => uploadKey({ namespace, digest }));
}

/** @throws JOB_INVALID if the job's namespace lacks one of its uploads */
export function requireUploads(reader: StateReader, { namespace, taskGroups }: Job): readonly UploadRow[] {
  return uploadDigestsOf(taskGroups).map((digest) => {
    const row = reader.get(UPLOADS, uploadKey({ namespace, digest }));
    if (row !== undefined) return row;
    throw regionError(
      'JOB_INVALID',
      `namespace ${goQuote(namespace)} has no upload ${digest}; \`steppe job run\` uploads sources such as "./dist"`,
    );
  });
}

/** Ends the leases of a stored job's uploads, which its version now keeps alive. */
export function adoptUploads(tx: StateTransaction, job: Job): void {
  const waiting = requireUploads(tx, job).filter((row) => row.leaseEndMs !== 0 || row.unusedSinceMs !== 0);
  for (const row of waiting.slice(0, MAX_ENDED_LEASES)) tx.put(UPLOADS, { ...row, leaseEndMs: 0, unusedSinceMs: 0 });
}

/** A new namespace of the same name must not get them. */
export function deleteUploadsOf(tx: StateTransaction, namespace: string): void {
  for (const key of Array.from(tx.range(UPLOADS, { prefix: `${namespace}/` }), uploadKey)) tx.delete(UPLOADS, key);
}
