import type { ApiClient } from '@steppe/api';
import { statusOf, unlessDenied, unlessMissing } from '@steppe/api/internal';
import { SystemClock } from '@steppe/runtime';
import { retry } from '@steppe/runtime/internal';
import { appError } from '../errors.js';
import type { Session } from '../events.js';
import { listParts, type Part } from '../record/app-parts.js';
import type { AppState } from '../record/app-state.js';

/** Longer than an instance can take to stop. */
const WHILE_IN_USE = { backoff: { baseMs: 250, maxMs: 1_000 }, maxAttempts: 60 };

/** What destroying an app removes. */
export interface Remains {
  /** Whether it has a job, or a record of values or a failed first deployment. */
  readonly exists: boolean;
  readonly parts: readonly Part[];
  readonly variables: readonly string[];
}

/** @throws APP_REFUSED */
export async function findRemains(client: ApiClient, { name, job, record }: AppState): Promise<Remains> {
  const parts = await listParts(client, name);
  const exists = job !== undefined || parts.length > 0 || record.ModifyIndex > 0;
  await requireAllLaunches(client, parts);
  // Otherwise these could belong to a job that somebody is about to register.
  return { exists, parts, variables: exists ? await listVariables(client, name) : [] };
}

/** Leaves the volumes. */
export async function destroyApp(
  { client, report }: Session,
  { name, job, record }: AppState,
  { parts, variables }: Remains,
): Promise<void> {
  // A job that has not been purged yet can launch another.
  for (let left = parts; left.length > 0; left = await listParts(client, name))
    for (const { ID: id } of left) await unlessMissing(client.delete('/v1/job/{id}', { id, purge: true }));
  for (const path of variables) {
    await client.delete('/v1/var/{path}', { path }).catch((error: unknown) => {
      if (statusOf(error) !== 403) throw error;
      report({ type: 'warning', message: `the variable ${path} stays, because the token may not destroy it` });
    });
  }
  // This comes last, so that an interrupted command can be repeated.
  if (job !== undefined) await client.delete('/v1/job/{id}', { id: name, purge: true });
  else if (record.ModifyIndex > 0) await unlessMissing(client.delete('/v1/steppe/app/{name}', { name }));
}

/** A token that may not list jobs does not see the launches, which would go on running. */
async function requireAllLaunches(client: ApiClient, parts: readonly Part[]): Promise<void> {
  for (const { ID: id } of parts.filter(({ ParentID }) => ParentID === '')) {
    const { Pending = 0, Running = 0 } = (await client.get('/v1/job/{id}/summary', { id })).Children ?? {};
    if (Pending + Running > 0 && (await unlessDenied(client.get('/v1/jobs', { prefix: id }))) === undefined)
      throw appError(
        'APP_REFUSED',
        `A launch of ${id} is still running, and finding it needs the capability "list-jobs". Nothing was destroyed; wait for its end, or use another token.`,
      );
  }
}

/** The instances use the volume until they have stopped. */
export function deleteAppVolume(client: ApiClient, id: string): Promise<unknown> {
  let wasInUse = false;
  return retry({ ...WHILE_IN_USE, clock: new SystemClock(), isRetryable: () => wasInUse }, async () => {
    wasInUse = ((await client.get('/v1/volume/host/{id}', { id })).Allocations ?? []).length > 0;
    return client.delete('/v1/volume/host/{id}', { id });
  });
}

/** Those that `steppe deploy` writes. Others below the job's path are the user's own. */
async function listVariables(client: ApiClient, app: string): Promise<readonly string[]> {
  const prefix = `nomad/jobs/${app}/`;
  const paths = ((await unlessDenied(client.get('/v1/vars', { prefix }))) ?? []).map(({ Path }) => Path);
  return paths.filter((path) => /^(?:release|run|cron-[\w-]+|[\w-]+\/app)$/.test(path.slice(prefix.length)));
}
