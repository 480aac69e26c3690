import type { Job, JobKey } from '@steppe/domain';
import type { JobStatus } from '@steppe/domain/internal';
import { JOBS, type JobRow, type StateReader } from '@steppe/state';
import { jobKey } from '@steppe/state/internal';
import { goQuote } from '@steppe/values';
import { regionError } from '../errors.js';

type Imported = NonNullable<JobRow['imported']>;

export const IMPORT_DESCRIPTIONS: Readonly<Record<Imported, string>> = {
  partial: 'Its import was interrupted; repeat "steppe import nomad"',
  held: 'Held since its import; "steppe import release" starts it',
  ended: 'Ended before its import',
};

/** `undefined` for a job that is scheduled as usual. */
export const importState = (reader: StateReader, key: JobKey): Imported | undefined =>
  reader.get(JOBS, jobKey(key))?.imported;

export const isHold = (imported: Imported | undefined): boolean => imported === 'held' || imported === 'partial';

/** The status of a job that has not run since its import. A held job is never dead, which would let it be collected. */
export const importedStatus = (imported: Imported, { stop }: Pick<Job, 'stop'>): JobStatus =>
  imported === 'ended' || stop ? 'dead' : 'pending';

/** For a write that would start a job if it were not held. */
export const holdWarnings = (reader: StateReader, key: JobKey): readonly string[] =>
  isHold(importState(reader, key))
    ? [`job ${goQuote(key.id)} is held since its import, and starts only after "steppe import release"`]
    : [];

/** @throws JOB_HELD */
export function requireReleased(reader: StateReader, key: JobKey): void {
  if (isHold(importState(reader, key))) throw regionError('JOB_HELD', key.id);
}
