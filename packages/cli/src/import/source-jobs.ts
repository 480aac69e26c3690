import type { Job } from '@steppe/api';
import type { JobKey } from '@steppe/domain';
import { jsonField } from '../shared/json-field.js';
import { UnreadableObject, type NomadReader } from './nomad-reader.js';

const MAX_JOB_READS = 5;

/** @returns `undefined` if the job has been deleted. @throws UnreadableObject */
async function readJob(nomad: NomadReader, key: JobKey): Promise<Job | undefined> {
  const { namespace, id } = key;
  const job = await nomad.find((api, options) => api.get('/v1/job/{id}', { namespace, id }, options));
  if (job?.ID === id) return job;
  // An ID such as `web/versions` names another route.
  const listed = await nomad.find((api, options) =>
    api.get('/v1/jobs', { namespace, prefix: id, per_page: 1 }, options),
  );
  if (listed?.some(({ ID }) => ID === id) !== true) return undefined;
  throw new UnreadableObject('Nomad’s API cannot return a job with this ID');
}

/** Only the job itself has its current status, so it is read after its versions, and must match one of them. */
export async function fetchJobWithHistory(nomad: NomadReader, key: JobKey): Promise<object | undefined> {
  for (let reads = 0; reads < MAX_JOB_READS; reads += 1) {
    const history = await nomad.find((api, options) => api.get('/v1/job/{id}/versions', { ...key }, options));
    const versions = history?.Versions ?? [];
    const sources = [];
    for (const { Version: version } of versions) {
      sources.push(
        await nomad.find((api, options) => api.get('/v1/job/{id}/submission', { ...key, version }, options)),
      );
    }
    const job = await readJob(nomad, key);
    if (job === undefined) return undefined;
    if (!versions.some(({ Version, SubmitTime }) => Version === job.Version && SubmitTime === job.SubmitTime)) continue;
    return {
      Version: job.Version,
      // The list of versions has the payload in compressed form.
      Versions: versions.map((each) => ({ ...each, Payload: job.Payload, Status: job.Status })),
      // Up to 1.5, the route of sources returns the job `ID/submission`, if there is one.
      Submissions: sources.filter((each) => each?.Source !== undefined),
    };
  }
  throw new UnreadableObject('it kept changing while it was read');
}

/** The current version in a result of {@link fetchJobWithHistory}. */
export function currentVersionOf(history: unknown): unknown {
  const versions = jsonField(history, 'Versions');
  const isCurrent = (each: unknown): boolean => jsonField(each, 'Version') === jsonField(history, 'Version');
  return Array.isArray(versions) ? versions.find(isCurrent) : undefined;
}
