import type { Job } from '@steppe/domain';
import { runsFaultyHelper } from '@steppe/domain/apps/internal';
import { json, type Reply } from '@steppe/http';
import type { JobWrite } from '@steppe/region';
import { jobSummary } from '@steppe/region/internal';
import type { StateReader } from '@steppe/state';
import { encodeJobStub, encodeJobWrite } from './schemas.js';

const MAX_BRIEF_VALUE = 16 * 1_024;

/** Encodes a job for `GET /v1/jobs`. @param index - the latest index of the data in its summary */
export const jobStub = (reader: StateReader, job: Job, index: number, { withMeta = false } = {}): object =>
  encodeJobStub({ job, summary: jobSummary(reader, job, index), withMeta });

/** Like {@link jobStub}, with a size that does not depend on the job's. */
export function briefJobStub(
  job: Job,
  index: number,
  { withMeta, metaKeys }: { readonly withMeta: boolean; readonly metaKeys: string },
): object {
  const keys = metaKeys.split(',').filter((key) => Object.hasOwn(job.meta, key));
  const entries = keys.map((key) => [key, job.meta[key] ?? ''] as const);
  const meta = Object.fromEntries(entries.filter(([, value]) => value.length <= MAX_BRIEF_VALUE));
  const { id: JobID, namespace: Namespace, createIndex: CreateIndex } = job;
  return encodeJobStub({
    job: { ...job, datacenters: [], meta },
    summary: { Children: null, CreateIndex, JobID, ModifyIndex: index, Namespace, Summary: {} },
    withMeta,
    hasFaultyHelper: runsFaultyHelper(
      job.meta,
      job.taskGroups.flatMap(({ tasks }) => tasks),
    ),
  });
}

/** The reply to every change of a job. */
export const jobWritten = (write: JobWrite): Reply =>
  json(encodeJobWrite(write), { 'X-Nomad-Index': `${write.index}` });
