import type { ApiClient } from '@steppe/api';
import { explained } from '../shared/error-prefix.js';
import type { FoundJob } from './job-lookup.js';
import type { JobWire } from './job-wire.js';

/** The stored versions of a job, newest first. */
export const jobVersions = (
  client: ApiClient,
  { path, query }: Pick<FoundJob, 'path' | 'query'>,
): Promise<readonly JobWire[]> =>
  explained('Error retrieving job versions: ', async () => {
    const { Versions } = (await client.get(`${path}/versions`, query)) as { readonly Versions: readonly JobWire[] };
    return Versions;
  });
