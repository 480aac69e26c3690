import type { AllocationListStub, ApiClient, Deployment, Evaluation, Job, JobListStub } from '@steppe/api';
import { parseRollback, RECOVERY_MS } from '@steppe/domain/internal';
import { oneLine } from '@steppe/values/internal';
import { isClientTerminal } from '../alloc/alloc-state.js';
import { buildFailureSection, buildFailureTexts } from '../alloc/causes/failure-text.js';
import { causeOf, failuresOf, type ListedAlloc } from '../alloc/causes/failure.js';
import { allocsOfVersion, unreadableAllocs } from '../deployment/deployment-failures.js';
import { displayId } from '../format/cells.js';
import { section } from '../format/section.js';
import { isParameterized } from './child-jobs.js';
import type { JobKey } from './job-lookup.js';

interface JobState {
  readonly job: Job;
  readonly allocs: readonly AllocationListStub[];
  readonly evals: readonly Evaluation[];
  /** The latest one. */
  readonly deployment: Deployment | null;
}

interface DisplayOptions {
  readonly isVerbose: boolean;
  readonly nowMs: number;
}

const NS_PER_MS = 1e6;
/** How many of the newest child jobs are considered, and of how many the allocations are read. */
const RECENT_CHILDREN = 20;
const MAX_CHILDREN = 3;

/** Sections about a release that was reverted, and about the allocations that fail now. Never rejects. */
export async function buildJobFailureSections(
  client: ApiClient,
  state: JobState,
  options: DisplayOptions,
): Promise<readonly string[]> {
  const { job, allocs, deployment } = state;
  if (job.Stop) return [];
  const hasFailed = deployment?.Status === 'failed' && deployment.JobVersion === job.Version;
  const ofDeployment = hasFailed ? allocs.filter(({ JobVersion }) => JobVersion === job.Version) : [];
  const relevant = new Set([...ofDeployment, ...currentAllocs(job, allocs, options.nowMs)]);
  const reverted = await findRevertedDeployment(client, state, options.nowMs);
  const current = [...relevant].filter(({ JobVersion }) => JobVersion !== reverted?.JobVersion);
  const sections = await Promise.all([
    reverted === undefined ? '' : releaseSection(client, reverted, allocs, options),
    buildFailureSection(client, failuresOf(current, options.nowMs), options),
  ]);
  return sections.filter((text) => text !== '');
}

/** The allocations whose failure still matters: those that should run, and those whose replacement has yet to prove itself. */
function currentAllocs(
  { Type, Version }: Pick<Job, 'Type' | 'Version'>,
  allocs: readonly AllocationListStub[],
  nowMs: number,
): readonly AllocationListStub[] {
  const isPerNode = Type === 'system' || Type === 'sysbatch';
  const successors = new Map<string, AllocationListStub>();
  return allocs
    .toSorted((a, b) => b.CreateIndex - a.CreateIndex)
    .filter((alloc) => {
      const slot = isPerNode ? `${alloc.NodeID} ${alloc.TaskGroup}` : alloc.Name;
      const successor = successors.get(slot);
      successors.set(slot, alloc);
      if (!isClientTerminal(alloc)) return alloc.DesiredStatus === 'run';
      if (alloc.JobVersion !== Version) return false;
      if (alloc.ClientStatus === 'complete')
        return successor === undefined && causeOf(alloc, nowMs)?.kind === 'timeout';
      return successor === undefined || isUnproven(successor, nowMs);
    });
}

const isUnproven = (alloc: AllocationListStub, nowMs: number): boolean =>
  !isClientTerminal(alloc) &&
  alloc.DeploymentStatus?.Healthy !== true &&
  nowMs - alloc.CreateTime / NS_PER_MS < RECOVERY_MS &&
  causeOf(alloc, nowMs) === undefined;

/** The failed deployment whose revert created the current version, if there is one. */
async function findRevertedDeployment(
  client: ApiClient,
  { job, allocs, evals, deployment }: JobState,
  nowMs: number,
): Promise<Deployment | undefined> {
  const version = job.Version - 1;
  const isReverted = ({ JobVersion, Status, StatusDescription }: Deployment): boolean =>
    JobVersion === version && Status === 'failed' && parseRollback(StatusDescription) !== undefined;
  if (deployment === null || version < 0) return undefined;
  if (isReverted(deployment)) return deployment;
  // Skips the request unless that version shows signs of a failure.
  const isTrace = (alloc: ListedAlloc): boolean =>
    alloc.DeploymentStatus?.Canary === true ||
    alloc.DeploymentStatus?.Healthy === false ||
    causeOf(alloc, nowMs) !== undefined;
  const wasUnplaced = evals.some(({ FailedTGAllocs }) => Object.keys(FailedTGAllocs ?? {}).length > 0);
  if (!wasUnplaced && !allocsOfVersion(allocs, version).some(isTrace)) return undefined;
  const all = await client.get('/v1/job/{id}/deployments', { id: job.ID, namespace: job.Namespace }).catch(() => []);
  return all?.find(isReverted);
}

async function releaseSection(
  client: ApiClient,
  { ID, JobVersion, StatusDescription }: Deployment,
  allocs: readonly AllocationListStub[],
  options: DisplayOptions,
): Promise<string> {
  const failures = failuresOf(allocsOfVersion(allocs, JobVersion), options.nowMs);
  const summary = `Version ${JobVersion} failed in deployment ${displayId(ID, options.isVerbose)}: ${oneLine(StatusDescription)}`;
  const causes = failures.length === 0 ? [] : [await buildFailureTexts(client, failures, options)];
  return section('Last Release Failed', [summary, ...causes].join('\n'));
}

/** The section about the failures of the latest children of a periodic or parameterized job; empty if there are none. Never rejects. */
export async function buildChildFailureSection(
  client: ApiClient,
  parent: Job,
  launched: readonly JobListStub[],
  options: DisplayOptions,
): Promise<string> {
  const recent = launched.toSorted((a, b) => b.CreateIndex - a.CreateIndex).slice(0, RECENT_CHILDREN);
  // A launch that has succeeded outdates earlier failures. Dispatched jobs are independent of each other.
  const success = isParameterized(parent)
    ? -1
    : recent.findIndex((child) => child.Status === 'dead' && !isTroubled(child));
  const troubled = recent
    .slice(0, success === -1 ? undefined : success)
    .filter((child) => !child.Stop && isTroubled(child));
  try {
    const allocs = await Promise.all(
      troubled.slice(0, MAX_CHILDREN).map(async (child) => {
        const own = await client.get('/v1/job/{id}/allocations', { id: child.ID, namespace: parent.Namespace });
        return currentAllocs(child, own, options.nowMs);
      }),
    );
    return await buildFailureSection(client, failuresOf(allocs.flat(), options.nowMs), options);
  } catch (error) {
    return unreadableAllocs(error);
  }
}

/** The section about all failures of a job that has ended; empty if there are none. Never rejects. */
export const buildEndedJobFailureSection = (
  client: ApiClient,
  job: JobKey,
  options: Pick<DisplayOptions, 'isVerbose'>,
): Promise<string> =>
  client
    .get('/v1/job/{id}/allocations', job)
    .then((allocs) => buildFailureSection(client, failuresOf(allocs, Date.now()), options), unreadableAllocs);

/** Allocations whose tasks wait for a restart or for data count as starting. */
const isTroubled = ({ JobSummary }: Partial<Pick<JobListStub, 'JobSummary'>>): boolean =>
  Object.values(JobSummary?.Summary ?? {}).some(
    ({ Failed, Lost, Starting, Unknown }) => Failed + Lost + Starting + Unknown > 0,
  );
