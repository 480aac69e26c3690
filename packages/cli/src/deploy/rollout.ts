import type { ApiClient, Deployment, JobRegisterResponse } from '@steppe/api';
import { parseJobFile, readJobDocument, type JobDocument } from '@steppe/domain';
import { parseRollback } from '@steppe/domain/internal';
import { errorMessage } from '@steppe/values';
import { joinHostPort } from '@steppe/values/internal';
import { placementFailures } from '../eval/placement-failure.js';
import { oneLine } from '../format/control-characters.js';
import type { CliIo } from '../shared/cli-io.js';
import { withErrorPrefix } from '../shared/error-prefix.js';
import { isRefusal } from '../shared/is-refusal.js';
import { buildFailureReport } from './failure-report.js';
import { jobText, type ServiceJob } from './job-text.js';

/** A deployment without a progress deadline would wait for room indefinitely. @throws an `Error` with the causes */
export async function requireRoom(client: ApiClient, job: ServiceJob): Promise<void> {
  const { FailedTGAllocs: failed, Annotations } = await withErrorPrefix('Error planning the job: ', () =>
    client.put('/v1/job/{id}/plan', { id: job.name }, { Job: parse(jobText(job)) }),
  );
  if (Object.keys(failed ?? {}).length === 0) return;
  const hasCanary = Object.values(Annotations?.DesiredTGUpdates ?? {}).some(({ Canary }) => Canary > 0);
  const advice = hasCanary ? '\nAn update needs room for one more instance. -canary=false stops an old one first.' : '';
  throw new Error(
    `Nothing was deployed, because the job cannot be placed:\n${placementFailures(failed ?? {})}${advice}`,
  );
}

/** @param index - the modify index of the job that the settings come from; 0 if there was none */
export async function registerService(client: ApiClient, job: ServiceJob, index: number): Promise<JobRegisterResponse> {
  const Source = jobText(job);
  const Submission = { Source, Format: 'hcl2' } as const;
  try {
    return await client.put(
      '/v1/jobs',
      {},
      { Job: parse(Source), Submission, EnforceIndex: true, JobModifyIndex: index },
    );
  } catch (error) {
    const isConflict = isRefusal(error, 'JOB_INDEX_ENFORCED');
    const problem = isConflict ? 'it has changed since this command started; run it again' : errorMessage(error);
    throw new Error(`Error submitting job: ${problem}`, { cause: error });
  }
}

function parse(source: string): JobDocument {
  const { job, error } = parseJobFile(source, { name: 'generated job' });
  if (job === undefined) throw new Error(error);
  return readJobDocument(job);
}

/** Says what became of a version, and where the service answers now. @returns the exit code */
export async function reportOutcome(
  client: ApiClient,
  { name, count, version }: Pick<ServiceJob, 'name' | 'count'> & { readonly version: number },
  io: CliIo,
): Promise<number> {
  const [deployments, allocs, instances] = await Promise.all([
    client.get('/v1/job/{id}/deployments', { id: name }),
    client.get('/v1/job/{id}/allocations', { id: name }),
    client.get('/v1/service/{path}', { path: name, healthy: true }),
  ]);
  // Replaced instances may still be registered.
  const staying = new Set(allocs.filter(({ DesiredStatus }) => DesiredStatus === 'run').map(({ ID }) => ID));
  const urls = instances
    .filter(({ AllocID }) => staying.has(AllocID))
    .map(({ Address, Port }) => `  http://${oneLine(joinHostPort(Address, Port))}\n`);
  const addresses =
    urls.length === 0 ? `${name} has no healthy instance.\n` : `${name} is running at:\n${urls.join('')}`;
  const newestFirst = (deployments ?? []).toSorted((a, b) => b.CreateIndex - a.CreateIndex);
  const own = newestFirst.find(({ JobVersion }) => JobVersion === version);
  if (own !== undefined && own.Status !== 'successful') {
    const next = newestFirst.find(({ JobVersion }) => JobVersion === version + 1);
    if (own.Status === 'failed') io.writeError(await buildFailureReport(client, own));
    io.writeError(`\n${oneLine(failureText(own, next))}\n${addresses}`);
    return 1;
  }
  if (count === 0) io.writeOut(`\nVersion ${version} is registered, but ${name} is scaled to 0. -count starts it.\n`);
  else if (urls.length > 0) io.writeOut(`\nVersion ${version} is deployed. ${addresses}`);
  else io.writeError(`\n${addresses}\`steppe job status ${name}\` shows why.\n`);
  return count === 0 || urls.length > 0 ? 0 : 1;
}

function failureText({ JobVersion, Status, StatusDescription }: Deployment, next: Deployment | undefined): string {
  const subject = `The deployment of version ${JobVersion}`;
  if (Status === 'cancelled') return `${subject} was cancelled: ${StatusDescription}.`;
  if (Status !== 'failed') return `${subject} is still ${Status} on the servers.`;
  const stable = parseRollback(StatusDescription)?.version;
  if (stable === undefined) return `${subject} failed, and was not reverted: ${StatusDescription}.`;
  if (next?.Status === 'successful') return `${subject} failed. The job was reverted to version ${stable}.`;
  return `${subject} failed. The revert to version ${stable} has the status "${next?.Status ?? 'pending'}".`;
}
