import type { Job } from '@steppe/domain';
import { json, type Reply } from '@steppe/http';
import type { JobWrite } from '@steppe/region';
import { jobSummary } from '@steppe/region/internal';
import type { StateReader } from '@steppe/state';
import { encodeJobStub, encodeJobWrite } from './schemas.js';

/** Encodes a job for `GET /v1/jobs`. @param index - the latest index of the data in its summary */
export const jobStub = (reader: StateReader, job: Job, index: number, { withMeta = false } = {}): object =>
  encodeJobStub({ job, summary: jobSummary(reader, job, index), withMeta });

/** The reply to every change of a job. */
export const jobWritten = (write: JobWrite): Reply =>
  json(encodeJobWrite(write), { 'X-Nomad-Index': `${write.index}` });
