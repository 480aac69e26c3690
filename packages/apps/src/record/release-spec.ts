import type { App, Job } from '@steppe/api';
import { tryDecodeValue } from '@steppe/domain/decoding/internal';
import { withLaterSettings } from '../earlier/later-settings.js';
import { specOfJob } from '../earlier/spec-of-job.js';
import { APP_SPEC, type AppSpec } from './app-spec.js';
import { releaseAt } from './app-state.js';
import { rightsOf } from './job-rights.js';

/** Returns the specification of a version of the service job, with that version's counts. */
export function specOf(record: App, job: Job): AppSpec {
  const spec = withLaterSettings(tryDecodeValue(APP_SPEC, releaseAt(record, job.Version)?.Spec) ?? specOfJob(job), job);
  const processes = spec.processes.flatMap((process) => {
    const group = job.TaskGroups?.find(({ Name }) => Name === process.name);
    return group === undefined ? [] : { ...process, count: group.Count ?? 1 };
  });
  return { ...spec, processes, runtime: { ...spec.runtime, ...rightsOf(job) } };
}
