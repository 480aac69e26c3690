import { UnexpectedResponse, type ApiClient } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { mapLimit } from '@steppe/runtime/internal';
import { readVersions, type AgentVersion } from '../shared/region-versions.js';
import { JOB_NOTES } from './notes.js';

const PARALLEL_REQUESTS = 8;

export interface JobsCheck {
  /** The jobs that each note concerns. */
  readonly concerned: ReadonlyMap<(typeof JOB_NOTES)[number], readonly string[]>;
  readonly checked: number;
  /** Jobs that the token may list, but not read. */
  readonly denied: number;
  readonly versions: readonly AgentVersion[];
}

/** Tests the jobs of all namespaces, except stopped ones and the children of others. */
export async function checkJobs(client: ApiClient): Promise<JobsCheck> {
  const stubs = (await client.get('/v1/jobs', { namespace: '*' })).filter(({ Stop, ParentID }) => !Stop && !ParentID);
  const concerned = new Map<(typeof JOB_NOTES)[number], string[]>(JOB_NOTES.map((note) => [note, []]));
  let denied = 0;
  await mapLimit(stubs, PARALLEL_REQUESTS, async ({ ID: id, Namespace: namespace }) => {
    const job = await unlessMissing(client.get('/v1/job/{id}', { id, namespace })).catch((error: unknown) => {
      if (!isDenied(error)) throw error;
      denied += 1;
      return undefined;
    });
    for (const [note, names] of concerned) if (job !== undefined && note.applies(job)) names.push(`${namespace}/${id}`);
  });
  return { concerned, checked: stubs.length - denied, denied, versions: await readVersions(client) };
}

const isDenied = (error: unknown): boolean => error instanceof UnexpectedResponse && error.status === 403;
