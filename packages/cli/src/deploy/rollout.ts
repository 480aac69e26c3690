import type { ApiClient, Deployment, Job, JobRegisterResponse } from '@steppe/api';
import { parseRollback } from '@steppe/domain/internal';
import type { FlagValues } from '@steppe/values';
import { joinHostPort } from '@steppe/values/internal';
import { reportEvaluation, type MONITOR_FLAGS } from '../eval/report-evaluation.js';
import { oneLine } from '../format/control-characters.js';
import { domainsIn } from '../ingress/routes.js';
import type { CliIo } from '../shared/cli-io.js';
import { syncCronTasks } from './cron-tasks.js';
import { buildFailureReport } from './failure-report.js';
import { warnOfFaultyHelper } from './helper-version.js';
import { warnTo } from './release-notices.js';
import { groupNamed } from './settings.js';

/** Follows a new version of an app's service, and then gives its cron tasks the version that runs. @returns the exit code */
export async function followRollout(
  client: ApiClient,
  name: string,
  written: JobRegisterResponse,
  { flags, io }: { readonly flags: FlagValues<typeof MONITOR_FLAGS>; readonly io: CliIo },
): Promise<number> {
  const { Versions } = await client.get('/v1/job/{id}/versions', { id: name });
  const job = Versions?.find(({ JobModifyIndex }) => JobModifyIndex <= written.JobModifyIndex);
  if (job === undefined) throw new Error(`The job "${name}" has been purged.`);
  const code = await reportEvaluation(client, written, {
    flags,
    io,
    success: 'Job registration successful',
    isDeploying: true,
  });
  warnOfFaultyHelper(job, warnTo(io));
  const deployments = (await client.get('/v1/job/{id}/deployments', { id: name })) ?? [];
  const newestFirst = deployments.toSorted((a, b) => b.CreateIndex - a.CreateIndex);
  const own = newestFirst.find(({ JobVersion }) => JobVersion === job.Version);
  if (own === undefined || own.Status === 'successful') {
    await syncCronTasks(client, name, io);
    return (await reportSuccess(client, job, io)) || code;
  }
  const next = newestFirst.find(({ JobVersion }) => JobVersion === job.Version + 1);
  // A command that ended meanwhile may have given them the failed version.
  if (own.Status === 'failed' && next !== undefined) await syncCronTasks(client, name, io);
  if (own.Status === 'failed') io.writeError(await buildFailureReport(client, own));
  const addresses = groupNamed(job, 'web') === undefined ? '' : addressesText(name, await listAddresses(client, name));
  io.writeError(`\n${oneLine(failureText(own, next))}\n${addresses}`);
  return 1;
}

async function reportSuccess(client: ApiClient, job: Job, io: CliIo): Promise<number> {
  const { ID: name, Version: version } = job;
  const web = groupNamed(job, 'web');
  const urls = web === undefined ? [] : await listAddresses(client, name);
  const domains = domainsIn(web?.Services?.[0]?.Tags ?? []).map((domain) => `https://${domain}`);
  if (web === undefined) io.writeOut(`\nVersion ${version} is deployed.\n`);
  else if (web.Count === 0)
    io.writeOut(`\nVersion ${version} is registered, but ${name} is scaled to 0. -count starts it.\n`);
  else if (urls.length > 0)
    io.writeOut(`\nVersion ${version} is deployed. ${addressesText(name, [...domains, ...urls])}`);
  else {
    io.writeError(`\n${addressesText(name, [])}\`steppe job status ${name}\` shows why.\n`);
    return 1;
  }
  return 0;
}

/** The URLs of the healthy instances of an app. */
export async function listAddresses(client: ApiClient, name: string): Promise<readonly string[]> {
  const [allocs, instances] = await Promise.all([
    client.get('/v1/job/{id}/allocations', { id: name }),
    client.get('/v1/service/{path}', { path: name, healthy: true }),
  ]);
  // Replaced instances may still be registered.
  const staying = new Set(allocs.filter(({ DesiredStatus }) => DesiredStatus === 'run').map(({ ID }) => ID));
  return instances
    .filter(({ AllocID }) => staying.has(AllocID))
    .map(({ Address, Port }) => `http://${joinHostPort(Address, Port)}`);
}

const addressesText = (name: string, urls: readonly string[]): string =>
  urls.length === 0
    ? `${name} has no healthy instance.\n`
    : `${name} is running at:\n${urls.map((url) => `  ${oneLine(url)}\n`).join('')}`;

function failureText({ JobVersion, Status, StatusDescription }: Deployment, next: Deployment | undefined): string {
  const subject = `The deployment of version ${JobVersion}`;
  if (Status === 'cancelled') return `${subject} was cancelled: ${StatusDescription}.`;
  if (Status !== 'failed') return `${subject} is still ${Status} on the servers.`;
  const stable = parseRollback(StatusDescription)?.version;
  if (stable === undefined) return `${subject} failed, and was not reverted: ${StatusDescription}.`;
  if (next?.Status === 'successful') return `${subject} failed. The job was reverted to version ${stable}.`;
  return `${subject} failed. The revert to version ${stable} has the status "${next?.Status ?? 'pending'}".`;
}
