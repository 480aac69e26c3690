import { UnexpectedResponse, type ApiClient } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { JOB_WIRE, type Job } from '@steppe/domain';
import { mapLimit } from '@steppe/runtime/internal';
import { readVersions, type AgentVersion } from '../shared/region-versions.js';
import type { JobNote } from './note.js';
import { JOB_NOTES } from './notes.js';
import { PARALLEL_REQUESTS, readRegionFacts } from './region-facts.js';

export interface JobsCheck {
  /** The jobs that each note concerns. */
  readonly concerned: ReadonlyMap<JobNote, readonly string[]>;
  /** The periodic and parameterized jobs. */
  readonly launched: readonly Job[];
  readonly checked: number;
  /** The number of jobs that the token may list, but not read. */
  readonly denied: number;
  /** The kinds of objects besides jobs that the token may not read. */
  readonly unreadable: readonly string[];
  readonly versions: readonly AgentVersion[];
}

/**
 * Tests the jobs of all namespaces against the upgrade notes. Stopped jobs and child jobs are skipped.
 * @param ownNodes - the names of the nodes whose configurations the caller checks itself
 */
export async function checkJobs(
  client: ApiClient,
  ownNodes: readonly string[] = [],
  signal?: AbortSignal,
): Promise<JobsCheck> {
  const options = signal && { signal };
  const versions = await readVersions(client, signal);
  const stubs = (await client.get('/v1/jobs', { namespace: '*' }, options)).filter(
    ({ Stop, ParentID }) => !Stop && !ParentID,
  );
  const concerned = new Map<JobNote, string[]>(JOB_NOTES.map((note) => [note, []]));
  const region = { ...(await readRegionFacts(client, options)), jobs: stubs, ownNodes };
  const launched: Job[] = [];
  let denied = 0;
  await mapLimit(stubs, PARALLEL_REQUESTS, async ({ ID: id, Namespace: namespace }) => {
    const job = await unlessMissing(client.get('/v1/job/{id}', { id, namespace }, options)).catch((error: unknown) => {
      if (!isDenied(error)) throw error;
      denied += 1;
      return undefined;
    });
    if (job?.Periodic || job?.ParameterizedJob) launched.push(JOB_WIRE.decode(job, 'Job'));
    for (const [note, names] of concerned)
      if (job !== undefined && note.applies(job, region)) names.push(`${namespace}/${id}`);
  });
  return { concerned, launched, checked: stubs.length - denied, denied, unreadable: region.unreadable, versions };
}

const isDenied = (error: unknown): boolean => error instanceof UnexpectedResponse && error.status === 403;
