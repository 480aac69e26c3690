import type { ApiClient, Deployment, Evaluation, Job, TaskGroup } from '@steppe/api';
import { revertTarget, unlessMissing } from '@steppe/api/internal';
import { domainsInTags } from '@steppe/domain/internal';
import { SystemClock } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { joinHostPort, oneLine } from '@steppe/values/internal';
import { messagesTo, placementFailures, watchUntil } from '#workstation';
import type { Session } from '../events.js';
import type { AppState } from '../record/app-state.js';
import { readJob } from '../record/deployed-job.js';
import { hasPrivatePort, privatePortWarnings } from '../status/private-port.js';
import { TERMS } from '../terms.js';
import { hasEnded } from './batch-allocation.js';
import type { Outcome } from './outcome.js';

const UNDER_WAY = new Set(['initializing', 'pending', 'running']);
/**
 * How long to wait for replaced instances. One that takes longer is only finishing its requests, or is disconnected.
 */
const REPLACED_WAIT_MS = 10_000;

/** Follows a version of an app's service, and the revert that its failure causes. */
export async function awaitRollout(session: Session, app: AppState, job: Job, evaluationId: string): Promise<Outcome> {
  const { ID: name, Version: version } = job;
  const warn = messagesTo(session.report, 'warning');
  const evaluation = evaluationId === '' ? undefined : await awaitEvaluation(session, evaluationId);
  const problem = evaluation && placementProblem(evaluation);
  if (problem !== undefined && !evaluation?.DeploymentID)
    return { status: 'unplaced', version, message: `Version ${version} is not fully placed:\n${problem}` };
  if (problem !== undefined) warn(`not all instances are placed yet. ${problem.replaceAll(/\s+/g, ' ')}`);
  const own = await awaitDeployment(session, name, version);
  const revert = own?.Status === 'failed' ? await awaitRevert(session, own) : undefined;
  if (own !== undefined && own.Status !== 'successful') return readFailure(session.client, job, own, revert);
  // The scheduler creates no deployment for a version that was replaced before its evaluation ran.
  if (own === undefined && (await readJob(session.client, name))?.Version !== version)
    return { status: 'cancelled', version, message: `Another change has replaced version ${version}.` };
  return readSuccess(session, app, job);
}

interface Revert {
  /** The version to which the job was reverted. */
  readonly to: number;
  readonly status: Deployment['Status'];
}

/**
 * Waits for the automatic revert of a failed deployment, if there is one. The servers write it in the same transaction
 * as the failure, as the next version, which is a copy of the last stable one.
 */
async function awaitRevert(session: Session, failed: Deployment): Promise<Revert | undefined> {
  const { client, report } = session;
  const { JobID: id, JobVersion, ModifyIndex } = failed;
  const versions = (await unlessMissing(client.get('/v1/job/{id}/versions', { id })))?.Versions ?? [];
  const next = versions.find(({ Version }) => Version === JobVersion + 1);
  const stable = versions.find(({ Version, Stable, Stop }) => Version < JobVersion && Stable && !Stop);
  if (next === undefined || stable === undefined || next.JobModifyIndex > ModifyIndex) return undefined;
  report({ type: 'notice', message: `Version ${JobVersion} has failed; waiting for the revert` });
  await watchUntil(
    session,
    (options) => client.watch('/v1/job/{id}/evaluations', { id }, options),
    (all) => !all.some(({ Status, TriggeredBy }) => Status === 'pending' && TriggeredBy === 'deployment-watcher'),
  );
  const status = (await awaitDeployment(session, id, next.Version))?.Status ?? 'pending';
  // A scaling or a restart makes a job version but no release, and users know only the numbers of releases.
  const releases = (await unlessMissing(client.get('/v1/steppe/app/{name}', { name: id })))?.Releases ?? [];
  const release = releases.find(({ Version }) => Version === next.Version);
  return { to: release === undefined ? stable.Version : revertTarget(release, releases), status };
}

async function readFailure(
  client: ApiClient,
  job: Job,
  deployment: Deployment,
  revert: Revert | undefined,
): Promise<Outcome> {
  const status = deployment.Status === 'failed' || deployment.Status === 'cancelled' ? deployment.Status : 'pending';
  const outcome = { status, version: job.Version, message: oneLine(failureText(deployment, revert)) } as const;
  if (webOf(job) === undefined) return { ...outcome, deployment };
  const instances = await listAddresses(client, job.ID);
  const serving = revert?.status === 'successful' && instances.length > 0 ? await readJob(client, job.ID) : undefined;
  const addresses = [...domainUrlsOf(serving), ...instances];
  const isPrivate = hasPrivatePort(serving ?? job) && (await privatePortWarnings(client, serving ?? job)).length === 0;
  return { ...outcome, addresses, ...(isPrivate && { privateAddresses: instances }), deployment };
}

async function readSuccess(session: Session, { name, caller }: AppState, job: Job): Promise<Outcome> {
  const [web, version] = [webOf(job), job.Version];
  const deployed = { status: 'deployed', version, message: `Version ${version} is deployed.` } as const;
  if (web === undefined) return deployed;
  if (web.Count === 0) {
    const remedy = `${TERMS[caller].setting('count')} starts it.`;
    return { ...deployed, message: `Version ${version} is registered, but ${name} is scaled to 0. ${remedy}` };
  }
  const instances = await listAddresses(session.client, name);
  if (instances.length === 0)
    return {
      status: 'failed',
      version,
      message: `${name} has no healthy instance.\n\`steppe job status ${name}\` shows why.`,
    };
  const domains = domainUrlsOf(job);
  if (domains.length > 0) await awaitReplaced(session, name);
  const warnings = await privatePortWarnings(session.client, job);
  warnings.forEach(messagesTo(session.report, 'warning'));
  const isPrivate = hasPrivatePort(job) && warnings.length === 0;
  return { ...deployed, addresses: [...domains, ...instances], ...(isPrivate && { privateAddresses: instances }) };
}

const webOf = (job: Job | undefined): TaskGroup | undefined => job?.TaskGroups?.find(({ Name }) => Name === 'web');

const domainUrlsOf = (job: Job | undefined): readonly string[] =>
  domainsInTags(webOf(job)?.Services?.[0]?.Tags ?? []).map((domain) => `https://${domain}`);

/**
 * Waits for the replaced instances to end. A deployment succeeds before the proxy has noticed it, so a domain can still
 * lead to the old code while that runs.
 */
const awaitReplaced = (session: Session, id: string): Promise<unknown> =>
  withDeadline(
    { clock: new SystemClock(), timeoutMs: REPLACED_WAIT_MS, signals: [session.signal] },
    (signal) =>
      watchUntil(
        { ...session, signal },
        (options) => session.client.watch('/v1/job/{id}/allocations', { id }, options),
        (all) => all.every((each) => each.TaskGroup !== 'web' || each.DesiredStatus === 'run' || hasEnded(each)),
      ),
    // A timeout is ignored, because the deployment has already succeeded.
  ).catch(() => undefined);

/**
 * Waits for an evaluation.
 * @returns the reason why not everything was placed, if there is one
 */
export const awaitPlacement = async (session: Session, id: string): Promise<string | undefined> =>
  placementProblem(await awaitEvaluation(session, id));

const awaitEvaluation = (session: Session, id: string): Promise<Evaluation> =>
  watchUntil(
    session,
    (options) => session.client.watch('/v1/evaluation/{id}', { id }, options),
    ({ Status }) => Status !== 'pending',
  );

const placementProblem = ({ Status, StatusDescription, FailedTGAllocs }: Evaluation): string | undefined =>
  Status === 'failed'
    ? `The evaluation has failed: ${StatusDescription}`
    : placementFailures(FailedTGAllocs ?? {}) || undefined;

/**
 * Waits for the end of a version's deployment.
 * @returns `undefined` if the version has no deployment
 */
async function awaitDeployment(session: Session, id: string, version: number): Promise<Deployment | undefined> {
  const find = (all: readonly Deployment[] | null): Deployment | undefined =>
    all?.toSorted((a, b) => b.CreateIndex - a.CreateIndex).find(({ JobVersion }) => JobVersion === version);
  return find(
    await watchUntil(
      session,
      (options) => session.client.watch('/v1/job/{id}/deployments', { id }, options),
      (all) => !UNDER_WAY.has(find(all)?.Status ?? ''),
    ),
  );
}

/** Waits until the instances of a stopped app have ended, or their nodes are cut off. */
export async function awaitEnd(session: Session, id: string): Promise<void> {
  const known = new Set((await session.client.get('/v1/job/{id}/allocations', { id })).map(({ ID }) => ID));
  await watchUntil(
    session,
    (options) => session.client.watch('/v1/job/{id}/allocations', { id }, options),
    (all) => all.every((each) => !known.has(each.ID) || hasEnded(each) || each.ClientStatus === 'unknown'),
  );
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

function failureText({ JobVersion, Status, StatusDescription }: Deployment, revert: Revert | undefined): string {
  const subject = `The deployment of version ${JobVersion}`;
  if (Status === 'cancelled') return `${subject} was cancelled: ${StatusDescription}.`;
  if (Status !== 'failed') return `${subject} is still ${Status} on the servers.`;
  if (revert === undefined) return `${subject} failed, and was not reverted: ${StatusDescription}.`;
  if (revert.status === 'successful') return `${subject} failed. The job was reverted to version ${revert.to}.`;
  return `${subject} failed. The revert to version ${revert.to} has the status "${revert.status}".`;
}
