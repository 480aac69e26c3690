// This module renews Steppe's own jobs. Their programs were uploaded by a command, so an upgrade of the agents does not
// update them.
import { BUILD } from '@steppe/agent-core';
import type { ApiClient } from '@steppe/api';
import { hasFaultyHelper, readAppState, renewIngress, requireDerivable, unlessWithoutAcl } from '@steppe/apps/internal';
import { APP_META, isAppService, marksOf } from '@steppe/domain/apps/internal';
import { NOTIFICATIONS, renewWatcher } from '@steppe/operations/alerts/internal';
import { BACKUPS_JOB, renewBackups } from '@steppe/operations/backups/internal';
import { findInstallations, localConnection } from '@steppe/operations/diagnosis/internal';
import type { Layout } from '@steppe/setup/internal';
import { errorMessage, type FlagValues } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { readFile } from 'node:fs/promises';
import { runPlan } from '../app/run-plan.js';
import { listBackupsProgram } from '../backups/backups-enable.js';
import { changeIngress } from '../ingress/change-ingress.js';
import { sendWatcherProgram } from '../notifications/watcher-program.js';
import { createInstallSession } from '../shared/install-session.js';
import type { CliIo } from '../shared/cli-io.js';
import { createCommandClient, type CLIENT_FLAGS } from '../shared/command.js';
import { readVersions } from '../shared/region-versions.js';

interface RenewalContext {
  readonly flags: FlagValues<typeof CLIENT_FLAGS>;
  readonly io: CliIo;
}

/** The exit code of a renewal, or the reason why it has not started. */
export type Renewal = { readonly code: number } | { readonly obstacle: string };

/**
 * Renews the built-in jobs and apps that are outdated, and keeps their settings. If one fails, the others still run.
 */
export async function renewJobs({ flags, io }: RenewalContext): Promise<Renewal> {
  const clientFor = (namespace: string): ApiClient => createCommandClient({ flags: { ...flags, namespace }, io });
  const client = clientFor('*');
  const obstacle = await findObstacle(client).catch(errorMessage);
  if (obstacle !== undefined) return { obstacle };
  const apps = (await client.get('/v1/jobs', { meta: true, brief: true, meta_keys: APP_META.owner })).filter((job) =>
    isAppService(marksOf(job)),
  );
  const steps: Readonly<Record<string, () => Promise<number | void>>> = {
    'the job of the backups': () =>
      renewBackups(createInstallSession(clientFor(BACKUPS_JOB.namespace), io), listBackupsProgram),
    'the ingress': () => changeIngress({ flags, io }, renewIngress),
    ...Object.fromEntries(
      apps.map(({ Namespace, ID }) => [`the app ${Namespace}/${ID}`, () => renewApp(clientFor(Namespace), ID, io)]),
    ),
    'the watcher': () => renewWatcher(createInstallSession(clientFor(NOTIFICATIONS), io), sendWatcherProgram),
  };
  const failed: string[] = [];
  for (const [subject, renew] of Object.entries(steps)) {
    const code = await renew().catch((error: unknown) => {
      io.writeError(`${errorMessage(error)}\n`);
      return 1;
    });
    if (code) failed.push(oneLine(subject));
  }
  if (failed.length === 0) io.writeOut(`Steppe's own jobs are up to date.\n`);
  else io.writeError(`Not renewed: ${failed.join(', ')}. Remove the cause, and run \`steppe upgrade -jobs\`.\n`);
  return { code: Math.min(failed.length, 1) };
}

/**
 * The connection for a renewal. `own` uses this machine's server, with the management token that `init` has stored.
 * `usual` uses the flags, the environment or the saved connection. `either` tries `own` first.
 */
export type Connection = 'own' | 'usual' | 'either';

export async function renewFromMachine(
  { flags, io }: RenewalContext,
  findLayout: () => Layout,
  connection: Connection,
): Promise<Renewal> {
  if (connection === 'usual') return renewJobs({ flags, io });
  const { config, token } = findLayout();
  const secret = await readFile(token, 'utf8').catch(() => undefined);
  const loaded = secret === undefined ? undefined : findInstallations([config], io.environment)[0]?.loaded;
  if (secret === undefined || loaded === undefined || 'missing' in loaded)
    return connection === 'either' ? renewJobs({ flags, io }) : { obstacle: 'this machine has no management token' };
  const {
    address = '',
    caCert = '',
    tlsServerName = '',
    clientCert = '',
    clientKey = '',
  } = localConnection(loaded.value.config);
  const own = {
    address,
    token: secret.trim(),
    region: loaded.value.config.region,
    'ca-cert': caCert,
    'tls-server-name': tlsServerName,
    'client-cert': clientCert,
    'client-key': clientKey,
  };
  return renewJobs({ flags: own, io });
}

/**
 * Finds a reason not to renew. All agents must have this program's version, because the uploaded programs may not work
 * with other agents, and an older command line would downgrade them.
 */
async function findObstacle(client: ApiClient): Promise<string | undefined> {
  const token = await unlessWithoutAcl(client.get('/v1/acl/token/self'));
  if (token !== undefined && token.Type !== 'management' && token.AccessorID !== 'acls-disabled')
    return 'the token is no management token';
  const other = (await readVersions(client)).find(({ version }) => version !== BUILD.steppeVersion);
  return (
    other &&
    oneLine(`the ${other.role} ${other.name} runs version ${other.version}, and this program is ${BUILD.steppeVersion}`)
  );
}

/**
 * Replaces an app's faulty file server. It submits a release without changes, since every release that copies a job
 * version gets the current file server.
 */
async function renewApp(client: ApiClient, name: string, io: CliIo): Promise<number> {
  if (!hasFaultyHelper(await client.get('/v1/job/{id}', { id: name }))) return 0;
  const app = await readAppState(client, { name, caller: 'command' });
  const { job, spec } = app;
  if (job === undefined || spec === undefined) return 0;
  const warnings = Object.keys(spec.cron).length === 0 ? [] : requireDerivable(job);
  const action = { type: 'release', kind: 'values', spec, job, items: {} } as const;
  return runPlan(client, { app, action, changes: ["Steppe's file server is renewed"], warnings }, { flags: {}, io });
}
