import type { JobInput, JobPlanResponse, JobSubmission } from '@steppe/api';
import { unlessDenied } from '@steppe/api/internal';
import { client } from '../../data/client.js';
import {
  fetchSubmission,
  findScaledGroups,
  parseJob,
  variablesOf,
  writtenCount,
  type JobBase,
  type JobFile,
  type ScaledGroup,
} from '../../data/job-source.js';

type PlacedJob = JobInput & { readonly Namespace: string };

/** A plan that the user can submit. */
export interface Planned {
  readonly job: PlacedJob;
  readonly file: JobFile;
  readonly format: string;
  readonly plan: JobPlanResponse;
  /** The scaled groups whose count the user has not changed in the file. */
  readonly scaled: readonly ScaledGroup[];
  /** Whether those groups keep their current counts. */
  readonly keepsCounts: boolean;
  /** The job's current version, if somebody else has changed its definition since the file was opened. */
  readonly newer: JobBase | undefined;
}

/** Plans a file, and finds what it would undo although the user has not changed it. */
export async function planJobFile(file: JobFile, keepsCounts: boolean): Promise<Planned> {
  const { job, format } = await parseJob(file);
  if (!job.ID) throw new Error('The job has no name.');
  const key = { id: job.ID, namespace: job.Namespace };
  const planOf = (Job: PlacedJob): Promise<JobPlanResponse> =>
    client.put('/v1/job/{id}/plan', key, { Job, Diff: true });
  const planned = { job, file, format, plan: await planOf(job), scaled: [], keepsCounts, newer: undefined };
  const { JobModifyIndex } = planned.plan;
  // A token may be allowed to submit jobs, but not to read them.
  const current = JobModifyIndex === 0 ? undefined : await unlessDenied(client.get('/v1/job/{id}', key));
  if (current === undefined) return planned;
  const submission = await fetchSubmission(key, current.Version);
  const { base } = file;
  const isBehind = base?.id === key.id && base.namespace === key.namespace && base.version !== current.Version;
  // Scaling, stopping and starting make new versions with the same file. A job in JSON has the state that they change.
  const hasChanged =
    isBehind && (format === 'json' || !isSameFile(submission, await fetchSubmission(key, base.version)));
  const newer = hasChanged ? { ...key, version: current.Version } : undefined;
  const groups = job.TaskGroups ?? [];
  const scaled = (await findScaledGroups(current, submission)).filter(({ name, written }) =>
    groups.some((group) => group.Name === name && writtenCount(group) === written),
  );
  if (!keepsCounts || scaled.length === 0) return { ...planned, scaled, newer };
  const TaskGroups = groups.map((group) => {
    const Count = scaled.find(({ name }) => name === group.Name)?.current;
    return Count === undefined ? group : { ...group, Count };
  });
  const kept = { ...job, TaskGroups };
  // The submission enforces the first index, because everything else was read after it.
  return { ...planned, job: kept, plan: { ...(await planOf(kept)), JobModifyIndex }, scaled, newer };
}

const isSameFile = (a: JobSubmission | undefined, b: JobSubmission | undefined): boolean =>
  a !== undefined && b !== undefined && a.Source === b.Source && variablesOf(a) === variablesOf(b);
