import type { ApiClient, HostVolumeStub } from '@steppe/api';
import { statusOf, unlessDenied, unlessMissing } from '@steppe/api/internal';
import { COMMAND_PART, CRON_PREFIX, STEP_PART } from '@steppe/domain/apps/internal';
import { SystemClock } from '@steppe/runtime';
import { retry, withDeadline } from '@steppe/runtime/internal';
import type { AppChoice } from '../choice/app-choice.js';
import { readChosenApp } from '../choice/choose-app.js';
import { requireTarget } from '../choice/target-places.js';
import { appError } from '../errors.js';
import type { Session } from '../events.js';
import { APP_TASK } from '../jobs/app-runtime.js';
import { listParts, type Part } from '../record/app-parts.js';
import { noSuchApp, type AppState } from '../record/app-state.js';
import { TERMS } from '../terms.js';
import { awaitEnd } from './await-rollout.js';

/** The wait is longer than an instance can take to stop. */
const END_WAIT_MS = 60_000;
const WHILE_IN_USE = { backoff: { baseMs: 250, maxMs: 1_000 }, maxAttempts: 60 };
const OWN_VARIABLE = new RegExp(`^(?:${STEP_PART}|${COMMAND_PART}|${CRON_PREFIX}[\\w-]+|[\\w-]+/${APP_TASK})$`);

/** What destroying an app removes. */
export interface Destruction {
  readonly app: AppState;
  /** Whether the app has a job, or a record of stored values or of a failed first deployment. */
  readonly exists: boolean;
  readonly parts: readonly Part[];
  readonly variables: readonly string[];
  /** The volumes to delete. */
  readonly volumesToDelete: readonly HostVolumeStub[];
}

/**
 * Finds what destroying an app would delete, and writes nothing.
 * @throws APP_NOT_FOUND, APP_REFUSED, APP_SETTING_INVALID
 */
export async function planDestruction(
  session: Session,
  choice: AppChoice,
  { deletesVolumes }: { readonly deletesVolumes: boolean },
): Promise<Destruction> {
  const { client } = session;
  if (choice.ignoredNamespace !== undefined)
    throw appError(
      'APP_SETTING_INVALID',
      `Name the namespace of the app to destroy with ${TERMS[choice.caller].namespace}`,
    );
  const app = await readChosenApp(session, choice);
  const volumesToDelete = deletesVolumes ? app.volumes : [];
  if (volumesToDelete === undefined) throw appError('APP_REFUSED', 'Error listing the volumes: Permission denied');
  const parts = await listParts(client, app.name);
  const exists = app.job !== undefined || parts.length > 0 || app.record.ModifyIndex > 0;
  await requireAllLaunches(client, parts);
  if (!exists && volumesToDelete.length === 0) throw noSuchApp(app);
  // The target is also required for the leftovers of an app, although they no longer record it.
  requireTarget(choice, app.spec);
  if (volumesToDelete.length > 0 && !(await mayDeleteVolumes(client, app.namespace)))
    throw appError(
      'APP_REFUSED',
      'Deleting volumes needs the capability "host-volume-delete". Nothing was destroyed; leave out -volumes, or use another token.',
    );
  // Without an app, the variables are kept, because they could belong to a job that somebody is about to register.
  return { app, exists, parts, variables: exists ? await listVariables(client, app.name) : [], volumesToDelete };
}

/** Purges the jobs, variables and record of an app. The caller deletes the volumes. */
export async function destroyApp(
  session: Session,
  { app, parts, variables, volumesToDelete }: Destruction,
): Promise<void> {
  const { client, report } = session;
  const { name, job, record } = app;
  if (volumesToDelete.length > 0) await endJobs(session, [...parts, ...(job === undefined ? [] : [job])]);
  // The jobs are listed again, because a job can launch another until it is purged.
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

/**
 * Stops jobs and waits for their allocations. A purge would hide the allocations at once, and their volumes would then
 * be deleted while still in use.
 */
async function endJobs(session: Session, jobs: readonly Part[]): Promise<void> {
  const live = jobs.filter(({ Status }) => Status !== 'dead');
  if (live.length > 0) session.report({ type: 'notice', message: 'Waiting for the instances to end' });
  for (const { ID: id } of live.filter(({ Stop }) => !Stop))
    await unlessMissing(session.client.delete('/v1/job/{id}', { id }));
  const limit = { clock: new SystemClock(), timeoutMs: END_WAIT_MS, signals: [session.signal] };
  await withDeadline(limit, async (signal) => {
    for (const { ID } of jobs) await awaitEnd({ ...session, signal }, ID);
    // A timeout is ignored, because the user has asked to delete the data in any case.
  }).catch(() => undefined);
}

/** Refuses a token that may not list jobs. It would not see the launched child jobs, which would keep running. */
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

/** Deletes a volume, and retries while an allocation still uses it. */
export function deleteAppVolume(client: ApiClient, id: string): Promise<unknown> {
  let wasInUse = false;
  return retry({ ...WHILE_IN_USE, clock: new SystemClock(), isRetryable: () => wasInUse }, async () => {
    wasInUse = ((await client.get('/v1/volume/host/{id}', { id })).Allocations ?? []).length > 0;
    return client.delete('/v1/volume/host/{id}', { id });
  });
}

/** Lists the variables that `steppe deploy` writes. Other variables below the job's path belong to the user. */
async function listVariables(client: ApiClient, app: string): Promise<readonly string[]> {
  const prefix = `nomad/jobs/${app}/`;
  const paths = ((await unlessDenied(client.get('/v1/vars', { prefix }))) ?? []).map(({ Path }) => Path);
  return paths.filter((path) => OWN_VARIABLE.test(path.slice(prefix.length)));
}

/** Whether the token may delete volumes. It is assumed to if the servers cannot tell, as without ACLs. */
async function mayDeleteVolumes(client: ApiClient, namespace: string): Promise<boolean> {
  try {
    const { AccessorID: Token } = await client.get('/v1/acl/token/self');
    const question = { Token, Check: 'NsOpAnyOf', Args: [namespace, 'host-volume-delete'] };
    return (await client.put('/v1/acl/explain', {}, question)).Allowed;
  } catch {
    return true;
  }
}
