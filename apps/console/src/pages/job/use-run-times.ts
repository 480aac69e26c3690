import type { JobListStub } from '@steppe/api';
import { useEffect, useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { runTimeOf } from './duration.js';

/** The allocations of larger jobs are too much to read for one number. */
const MAX_ALLOCATIONS = 100;

const sizeOf = ({ JobSummary }: JobListStub): number =>
  Object.values(JobSummary.Summary).reduce((sum, { Complete, Failed, Lost }) => sum + Complete + Failed + Lost, 0);

/** A job that is started again has another run time. */
const runOf = ({ ID, ModifyIndex }: JobListStub): string => `${ModifyIndex} ${ID}`;

/** How long ended jobs have run, in milliseconds. Each is read once, one after another. */
export function useRunTimes(jobs: readonly JobListStub[]): (job: JobListStub) => number | undefined {
  const [times, setTimes] = useState<ReadonlyMap<string, number | undefined>>(new Map());
  const unread = jobs.find((job) => job.Status === 'dead' && sizeOf(job) <= MAX_ALLOCATIONS && !times.has(runOf(job)));
  useEffect(() => {
    if (unread === undefined) return;
    const leave = new AbortController();
    const { signal } = leave;
    void client
      .get('/v1/job/{id}/allocations', { id: unread.ID, namespace: unread.Namespace }, { signal })
      .then(runTimeOf, () => undefined)
      .then((ms) => signal.aborted || setTimes((before) => new Map(before).set(runOf(unread), ms)));
    return () => leave.abort();
  }, [unread && runOf(unread)]);
  return (job) => times.get(runOf(job));
}
