import type { ApiClient, Deployment, Evaluation, Job, TaskGroup } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { domainsInTags, parseRollback } from '@steppe/domain/internal';
import { SystemClock } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { joinHostPort, oneLine } from '@steppe/values/internal';
import { messagesTo, placementFailures, watchUntil } from '#workstation';
import type { Session } from '../events.js';
import { warnOfFaultyHelper } from '../record/helper-version.js';
import { hasEnded } from './batch-allocation.js';
import type { Outcome } from './outcome.js';

const UNDER_WAY = new Set(['initializing', 'pending', 'running']);
/** An instance that takes longer to end is only finishing its requests, or is cut off. */
const REPLACED_WAIT_MS = 10_000;

/** Follows a version of an app's service, and the revert that its failure causes. */
export async function awaitRollout(session: Session, job: Job, evaluationId: string): Promise<Outcome> {
  const { client, report } = session;
  const { ID: name, Version: version } = job;
  const warn = messagesTo(report, 'warning');
  const evaluation = evaluationId === '' ? undefined : await awaitEvaluation(session, evaluationId);
  const problem = evaluation && placementProblem(evaluation);
  if (problem !== undefined) {
    if (!evaluation?.DeploymentID)
      return { status: 'unplaced', version, message: `Version ${version} is not fully placed:\n${problem}` };
    warn(`not all instances are placed yet. ${problem.replaceAll(/\s+/g, ' ')}`);
  }
  const own = await awaitDeployment(session, name, version);
  const stable = own?.Status === 'failed' ? parseRollback(own.StatusDescription)?.version : undefined;
  if (stable !== undefined) {
    report({ type: 'notice', message: `Version ${version} has failed; waiting for the revert` });
    await watchUntil(
      session,
      (options) => client.watch('/v1/job/{id}/evaluations', { id: name }, options),
      (all) => !all.some(({ Status, TriggeredBy }) => Status === 'pending' && TriggeredBy === 'deployment-watcher'),
    );
  }
  const next = stable === undefined ? undefined : await awaitDeployment(session, name, version + 1);
  warnOfFaultyHelper(job, warn);
  const web = webOf(job);
  const instances = web === undefined ? {} : { addresses: await listAddresses(client, name) };
  if (own !== undefined && own.Status !== 'successful') {
    const status = own.Status === 'failed' || own.Status === 'cancelled' ? own.Status : 'pending';
    const outcome = {
      status,
      version,
      message: oneLine(failureText(own, next)),
      ...instances,
      deployment: own,
    } as const;
    if (next?.Status !== 'successful' || !instances.addresses?.length) return outcome;
    const reverted = await unlessMissing(client.get('/v1/job/{id}', { id: name }));
    return { ...outcome, addresses: [...domainUrlsOf(reverted), ...instances.addresses] };
  }
  if (own === undefined) {
    // The scheduler skips a version that another has replaced before its turn.
    const current = await unlessMissing(client.get('/v1/job/{id}', { id: name }));
    if (current?.Version !== version)
      return { status: 'cancelled', version, message: `Another change has replaced version ${version}.` };
  }
  const deployed = { status: 'deployed', version, message: `Version ${version} is deployed.` } as const;
  if (web?.Count === 0)
    return { ...deployed, message: `Version ${version} is registered, but ${name} is scaled to 0. -count starts it.` };
  if (instances.addresses === undefined) return deployed;
  if (instances.addresses.length === 0)
    return {
      status: 'failed',
      version,
      message: `${name} has no healthy instance.\n\`steppe job status ${name}\` shows why.`,
    };
  const domains = domainUrlsOf(job);
  if (domains.length > 0) await awaitReplaced(session, name);
  return { ...deployed, addresses: [...domains, ...instances.addresses] };
}

const webOf = (job: Job | undefined): TaskGroup | undefined => job?.TaskGroups?.find(({ Name }) => Name === 'web');

const domainUrlsOf = (job: Job | undefined): readonly string[] =>
  domainsInTags(webOf(job)?.Services?.[0]?.Tags ?? []).map((domain) => `https://${domain}`);

/** A deployment succeeds before the proxy has noticed it, so a domain can lead to the old code while that runs. */
const awaitReplaced = (session: Session, id: string): Promise<unknown> =>
  withDeadline(
    { clock: new SystemClock(), timeoutMs: REPLACED_WAIT_MS, signals: [session.signal] },
    (signal) =>
      watchUntil(
        { ...session, signal },
        (options) => session.client.watch('/v1/job/{id}/allocations', { id }, options),
        (all) => all.every((each) => each.TaskGroup !== 'web' || each.DesiredStatus === 'run' || hasEnded(each)),
      ),
    // The deployment has succeeded, however this wait ends.
  ).catch(() => undefined);

/** @returns why not everything was placed */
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

/** @returns `undefined` if the version needs none */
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

function failureText({ JobVersion, Status, StatusDescription }: Deployment, next: Deployment | undefined): string {
  const subject = `The deployment of version ${JobVersion}`;
  if (Status === 'cancelled') return `${subject} was cancelled: ${StatusDescription}.`;
  if (Status !== 'failed') return `${subject} is still ${Status} on the servers.`;
  const stable = parseRollback(StatusDescription)?.version;
  if (stable === undefined) return `${subject} failed, and was not reverted: ${StatusDescription}.`;
  if (next?.Status === 'successful') return `${subject} failed. The job was reverted to version ${stable}.`;
  return `${subject} failed. The revert to version ${stable} has the status "${next?.Status ?? 'pending'}".`;
}
