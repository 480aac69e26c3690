import type { Job } from '@steppe/domain';
import { unixNanoseconds } from '@steppe/domain';
import type { Reply } from '@steppe/http';
import { json } from '@steppe/http';
import type { JobWrite } from '@steppe/region';
import { jobSummary } from '@steppe/region';
import type { StateReader } from '@steppe/state';

/** Encodes a job for `GET /v1/jobs`. @param index - the latest index of the data in its summary */
export const jobStub = (reader: StateReader, job: Job, index: number) => ({
  ID: job.id,
  ParentID: job.parentId,
  Name: job.name,
  Namespace: job.namespace,
  Datacenters: job.datacenters,
  NodePool: job.nodePool,
  Multiregion: null,
  Type: job.type,
  Priority: job.priority,
  Periodic: job.periodic !== undefined,
  ParameterizedJob: job.parameterized !== undefined && !job.dispatched,
  Stop: job.stop,
  Status: job.status,
  StatusDescription: job.statusDescription,
  JobSummary: jobSummary(reader, job, index),
  CreateIndex: job.createIndex,
  ModifyIndex: job.modifyIndex,
  JobModifyIndex: job.jobModifyIndex,
  SubmitTime: unixNanoseconds(job.submitTimeMs),
  Version: job.version,
});

/** The reply to every change of a job. */
export const jobWritten = ({ evalId, evalCreateIndex, jobModifyIndex, index, warnings }: JobWrite): Reply =>
  json(
    {
      EvalID: evalId,
      EvalCreateIndex: evalCreateIndex,
      JobModifyIndex: jobModifyIndex,
      Warnings: warnings,
      Index: index,
      KnownLeader: false,
      LastContact: 0,
      NextToken: '',
    },
    { 'X-Nomad-Index': `${index}` },
  );
