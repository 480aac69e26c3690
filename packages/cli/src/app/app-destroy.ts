import { UnexpectedResponse, type ApiClient } from '@steppe/api';
import { SystemClock } from '@steppe/runtime';
import { retry } from '@steppe/runtime/internal';
import { requireTarget } from '../deploy/app-identity.js';
import { listVolumes, volumePrefix } from '../deploy/app-volumes.js';
import { listParts, type Part } from '../deploy/app-parts.js';
import { unlessMissing } from '../deploy/deployed-job.js';
import { warnTo } from '../deploy/release-notices.js';
import { oneLine } from '../format/control-characters.js';
import { defineCommand, UsageError } from '../shared/command.js';
import { confirm } from '../shared/confirm.js';
import { withErrorPrefix } from '../shared/error-prefix.js';
import { unlessDenied } from '../shared/unless-denied.js';
import { chooseApp, COMMON_FLAGS, noSuchApp, readService } from './find-app.js';

/** Longer than an instance can take to stop. */
const WHILE_IN_USE = { backoff: { baseMs: 250, maxMs: 1_000 }, maxAttempts: 60 };

export const appDestroy = defineCommand({
  flags: {
    ...COMMON_FLAGS,
    volumes: { kind: 'bool', usage: 'also delete the volumes, with their data' },
    yes: { kind: 'bool', usage: 'do not ask for confirmation' },
  },
  takes: '',
  help: 'Purges all jobs of an app, and deletes its stored values. Its volumes stay, and a later deployment uses them again.',
  run: async ({ flags, io }) => {
    const app = chooseApp(flags, io);
    const { client, name } = app;
    if (app.ignoredNamespace !== undefined)
      throw new UsageError('Name the namespace of the app to destroy with -namespace');
    const job = await readService(app, io);
    const listing = listVolumes(client, volumePrefix(name));
    const volumes =
      (await (flags.volumes === true
        ? withErrorPrefix('Error listing the volumes: ', () => listing)
        : unlessDenied(listing))) ?? [];
    const parts = await listParts(client, name);
    // Without a job of the app, these could belong to a job that somebody is about to register.
    const variables = job === undefined && parts.length === 0 ? [] : await listVariables(client, name);
    const doomed = flags.volumes === true ? volumes : [];
    if (job === undefined && parts.length + doomed.length === 0) throw noSuchApp(app);
    requireTarget(app, job);
    await requireAllLaunches(client, parts);
    const names = oneLine(volumes.map(({ Name }) => Name).join(', '));
    const question = `Destroy the app "${name}" with all its versions and stored values${doomed.length === 0 ? '' : `, and the data of ${names}`}?`;
    if (flags.yes !== true && !(await confirm(io, question))) return 1;

    // A job that has not been purged yet can launch another.
    for (let left = parts; left.length > 0; left = await listParts(client, name))
      for (const { ID: id } of left) await unlessMissing(client.delete('/v1/job/{id}', { id, purge: true }));

    for (const path of variables) {
      await client.delete('/v1/var/{path}', { path }).catch((error: unknown) => {
        if (!(error instanceof UnexpectedResponse) || error.status !== 403) throw error;
        warnTo(io)(`the variable ${path} stays, because the token may not destroy it`);
      });
    }
    // This comes late, so that an interrupted command can be repeated.
    if (job !== undefined) await client.delete('/v1/job/{id}', { id: name, purge: true });
    if (job !== undefined || parts.length > 0) io.writeOut(`Destroyed the app ${name}.\n`);
    for (const { ID, Name } of doomed) {
      await withErrorPrefix(`Error deleting the volume ${oneLine(Name)}: `, () => deleteVolume(client, ID));
      io.writeOut(`Deleted the volume ${oneLine(Name)}.\n`);
    }

    if (volumes.length > doomed.length)
      io.writeOut(
        `Its data stays in ${names}. To delete it, run this again with -volumes${app.claimedTarget === undefined ? '' : ` -namespace=${app.scope['namespace'] ?? 'default'}, and without -target`}.\n`,
      );
    return 0;
  },
});

/** A token that may not list jobs does not see the launches, which would go on running. */
async function requireAllLaunches(client: ApiClient, parts: readonly Part[]): Promise<void> {
  for (const { ID: id } of parts.filter(({ ParentID }) => ParentID === '')) {
    const { Pending = 0, Running = 0 } = (await client.get('/v1/job/{id}/summary', { id })).Children ?? {};
    if (Pending + Running > 0 && (await unlessDenied(client.get('/v1/jobs', { prefix: id }))) === undefined)
      throw new Error(
        `A launch of ${id} is still running, and finding it needs the capability "list-jobs". Nothing was destroyed; wait for its end, or use another token.`,
      );
  }
}

/** The instances use the volume until they have stopped. */
function deleteVolume(client: ApiClient, id: string): Promise<unknown> {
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
