import { UnexpectedResponse, type ApiClient } from '@steppe/api';
import { unlessDenied, unlessMissing } from '@steppe/api/internal';
import { mapLimit } from '@steppe/runtime/internal';
import { JOB_NOTES } from './notes.js';

const PARALLEL_REQUESTS = 8;

export interface JobsCheck {
  /** The jobs that each note concerns. */
  readonly concerned: ReadonlyMap<(typeof JOB_NOTES)[number], readonly string[]>;
  readonly checked: number;
  /** Jobs that the token may list, but not read. */
  readonly denied: number;
  /** The versions of Steppe that the servers and nodes run, as far as the token may know. */
  readonly versions: readonly string[];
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

async function readVersions(client: ApiClient): Promise<readonly string[]> {
  const members = (await client.get('/v1/agent/members', {}).catch(() => undefined))?.Members ?? [];
  const nodes = (await unlessDenied(unlessMissing(client.get('/v1/nodes', {})))) ?? [];
  const builds = [
    ...members.filter(({ Status }) => Status === 'alive').map(({ Tags }) => Tags?.['build'] ?? ''),
    ...nodes.filter(({ Status }) => Status !== 'down').map(({ Version }) => Version),
  ];
  return builds.flatMap((build) => /\+steppe\.([\w.-]+)$/.exec(build)?.[1] ?? []);
}
