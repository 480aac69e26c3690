import type { ApiClient, Job } from '@steppe/api';
import { withErrorPrefix } from '@steppe/values/internal';
import type { JobKey } from './job-lookup.js';

/** The stored versions of a job, newest first. */
export const jobVersions = (client: ApiClient, job: JobKey): Promise<readonly Job[]> =>
  withErrorPrefix('Error retrieving job versions: ', async () => {
    const { Versions } = await client.get('/v1/job/{id}/versions', job);
    return Versions;
  });
