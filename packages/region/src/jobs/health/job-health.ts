import type { Allocation, Deployment, Evaluation, Job } from '@steppe/domain';
import { isActiveDeployment, isCanarying, parseRollback } from '@steppe/domain/internal';
import { eachInSteps, type Steps } from '@steppe/runtime/internal';
import { described, desiredOf, groupProblem, releaseFailure, type GroupFacts } from './group-health.js';
import { GroupTally, isOnEveryNode, newer } from './group-tally.js';
import { explain, explainQuoting, quoted, sanitized, withPrefix, type HealthStatus, type JobHealth } from './health.js';

/** Everything that the health of a job follows from. Rows may be in any order. */
export interface JobFacts {
  readonly job: Job;
  readonly allocations: Iterable<Allocation>;
  readonly evaluations: Iterable<Evaluation>;
  readonly deployments: Iterable<Deployment>;
  /** Why the job's pool and datacenters have no node for it; asked only for system jobs without allocations. */
  readonly missingNodes: () => string | undefined;
  /** Whether a node is unheard; absent if no node is. */
  readonly isUnheard?: (nodeId: string) => boolean;
  readonly nowMs: number;
}

export interface Assessment {
  readonly health: JobHealth;
  /** When time alone may change it; `Infinity` for never. */
  readonly untilMs: number;
}

/** The evaluations that say what the scheduler has yet to do. */
interface Scheduling {
  /** The newest of each kind. A `pending` one is due, not delayed. */
  pending?: Evaluation;
  blocked?: Evaluation;
  complete?: Evaluation;
}

/** An evaluation that waits for longer is stuck. */
const SCHEDULING_MS = 5 * 60_000;
const WORST_FIRST: readonly HealthStatus[] = ['failing', 'blocked', 'degraded'];

/** The health of a job that runs allocations itself. */
export function* jobHealth(facts: JobFacts): Steps<Assessment> {
  const { job, nowMs } = facts;
  if (job.stop) return { health: STOPPED, untilMs: Infinity };
  const deployments = [...facts.deployments]
    .filter(({ jobCreateIndex }) => jobCreateIndex === job.createIndex)
    .toSorted((a, b) => (newer(a, b) === a ? -1 : 1));
  const tallies = new Map(job.taskGroups.map(({ name }) => [name, new GroupTally(job, deployments, nowMs)]));
  yield* eachInSteps(facts.allocations, (allocation) => {
    if (allocation.createIndex >= job.createIndex)
      tallies.get(allocation.taskGroup)?.add(allocation, facts.isUnheard?.(allocation.nodeId));
  });
  const scheduling = yield* schedulingOf(facts);
  const groups = job.taskGroups.map((group) => {
    const tally = tallies.get(group.name) as GroupTally;
    const { blocked } = scheduling;
    const complete = job.type === 'system' && isSuperseded(scheduling, tally) ? undefined : scheduling.complete;
    // A system job has a blocked evaluation for each full node, and none if no node is feasible.
    const unplaced = (isOnEveryNode(job) ? [complete, blocked] : [blocked]).find(
      (each) => each !== undefined && group.count !== 0 && Object.hasOwn(each.failedTgAllocs, group.name),
    );
    return { job, group, tally, unplaced };
  });
  const counts = { running: sum(groups, ({ tally }) => tally.running), desired: sum(groups, desiredOf) };
  const found = verdict(facts, groups, { deployments, pending: scheduling.pending });
  const stuckMs = (scheduling.pending?.createTimeMs ?? -Infinity) + SCHEDULING_MS;
  return {
    health: sanitized({ ...found, ...counts }),
    untilMs: groups.reduce((min, { tally }) => Math.min(min, tally.untilMs), stuckMs > nowMs ? stuckMs : Infinity),
  };
}

/** Whether the failures of a system job's last complete evaluation are over. A later one may have been collected. */
const isSuperseded = ({ complete, blocked }: Scheduling, { live, outdated }: GroupTally): boolean =>
  blocked === undefined && (complete?.blockedEval !== '' || live > outdated);

export interface ChildHealth {
  readonly id: string;
  readonly health: JobHealth;
}

/**
 * The health of a periodic or parameterized job. A failure counts until a later run has ended.
 * @param children - its newest child and the newest that has ended, unless they have been collected
 */
export function parentHealth(job: Job, ...children: readonly ChildHealth[]): JobHealth {
  const last = children.find(({ health }) => WORST_FIRST.includes(health.status)) ?? children[0];
  if (job.stop) return STOPPED;
  if (job.periodic?.enabled === false) return { status: 'stopped', reason: 'Periodic launches are disabled' };
  if (last === undefined) {
    return {
      status: 'healthy',
      reason: job.parameterized === undefined ? 'Waits for its next launch' : 'Waits to be dispatched',
    };
  }
  const { status } = last.health;
  return sanitized({
    ...withPrefix('Last run: ', last.health),
    status: WORST_FIRST.includes(status) ? status : 'healthy',
    childId: last.id,
  });
}

const STOPPED: JobHealth = { status: 'stopped', reason: 'The job is stopped' };

function* schedulingOf({ job, evaluations }: JobFacts): Steps<Scheduling> {
  const found: Scheduling = {};
  yield* eachInSteps(evaluations, (evaluation) => {
    const { status, createIndex, waitUntilMs, modifyIndex } = evaluation;
    if (createIndex < job.createIndex) return;
    if (status === 'blocked') found.blocked = newer(evaluation, found.blocked);
    else if (status === 'pending' && waitUntilMs === 0) found.pending = newer(evaluation, found.pending);
    else if (status === 'complete') {
      // A blocked evaluation completes long after it was created.
      const lead = modifyIndex - (found.complete?.modifyIndex ?? -1);
      if (lead >= 0) found.complete = lead > 0 ? evaluation : newer(evaluation, found.complete);
    }
  });
  return found;
}

function verdict(
  facts: JobFacts,
  groups: readonly GroupFacts[],
  { deployments, pending }: { readonly deployments: readonly Deployment[]; readonly pending: Evaluation | undefined },
): JobHealth {
  const { job, nowMs } = facts;
  if (groups.length === 0) {
    const [summary, output] = ['The job has no groups', job.statusDescription];
    return { status: 'failing', ...explainQuoting({ kind: 'config', reason: output || summary, summary, output }) };
  }
  if (groups.every(({ group, tally }) => group.count === 0 && tally.live === 0)) {
    return { status: 'stopped', reason: 'All groups have a count of 0' };
  }
  const deployment = deployments.find(({ jobVersion }) => jobVersion === job.version);
  const problems = groups.flatMap((group) => groupProblem(group) ?? []);
  const [problem] = WORST_FIRST.flatMap((status) => problems.filter((each) => each.status === status));
  if (problem !== undefined) {
    const hasEnded = isBatch(job) && job.status === 'dead' && problem.status === 'degraded';
    const deploymentId = deployment?.status === 'successful' ? undefined : deployment?.id;
    const lead = deployment?.status === 'failed' ? `Version ${job.version} failed to deploy. ` : '';
    return { ...withPrefix(lead, problem), deploymentId, ...(hasEnded && { status: 'failing' }) };
  }
  if (deployment !== undefined && isActiveDeployment(deployment)) return rollout(deployment, groups);
  const isSettled = groups.every((each) => each.tally.outdated === 0 && !isShort(each));
  if (pending !== undefined && (!isSettled || groups.every(isEmpty))) return waitingFor(pending, nowMs);
  return failedRelease(job, deployments, groups, isSettled) ?? steadyState(facts, groups);
}

function rollout(deployment: Deployment, groups: readonly GroupFacts[]): JobHealth {
  const { id: deploymentId, jobVersion, status, createTimeMs: sinceMs } = deployment;
  const states = Object.values(deployment.taskGroups);
  const canarying = states.filter(isCanarying);
  const base = { status: 'deploying', deploymentId, sinceMs } as const;
  if (status === 'paused') return { ...base, reason: `The deployment of version ${jobVersion} is paused` };
  const isReady = canarying.every(({ healthyAllocs, desiredCanaries }) => healthyAllocs >= desiredCanaries);
  if (isReady && canarying.some(({ autoPromote }) => !autoPromote)) {
    return { ...base, reason: `The canaries of version ${jobVersion} are healthy and wait for promotion` };
  }
  const healthy = sum(states, ({ healthyAllocs }) => healthyAllocs);
  const wanted = sum(states, (state) => (isCanarying(state) ? state.desiredCanaries : state.desiredTotal));
  const progress = `Deploying version ${jobVersion}: ${Math.min(healthy, wanted)} of ${wanted} healthy`;
  const [late] = groups.flatMap(({ tally }) => tally.examples.starting ?? []);
  return late === undefined
    ? { ...base, reason: progress }
    : { ...withPrefix(`${progress}. `, described(late)), ...base };
}

function waitingFor({ id: evaluationId, createTimeMs: sinceMs }: Evaluation, nowMs: number): JobHealth {
  return nowMs < sinceMs + SCHEDULING_MS
    ? { status: 'deploying', reason: 'Waits for the scheduler', evaluationId, sinceMs }
    : {
        status: 'blocked',
        ...explain('pending', `No scheduler has taken its evaluation for ${SCHEDULING_MS / 60_000} minutes`),
        evaluationId,
        sinceMs,
      };
}

/** A failed deployment needs attention until its version runs after all, or the user submits another. */
function failedRelease(
  job: Job,
  deployments: readonly Deployment[],
  groups: readonly GroupFacts[],
  isSettled: boolean,
): JobHealth | undefined {
  const failed = deployments.find(
    ({ status, jobVersion, statusDescription }) =>
      status === 'failed' &&
      (jobVersion === job.version
        ? !isSettled
        : jobVersion === job.version - 1 && parseRollback(statusDescription) !== undefined),
  );
  if (failed === undefined) return undefined;
  const { id: deploymentId, jobVersion, statusDescription, modifyTimeMs: sinceMs } = failed;
  const summary = `Version ${jobVersion} ${jobVersion === job.version ? 'failed to deploy' : 'was reverted'}`;
  const status = groups.every(isEmpty) ? 'failing' : 'degraded';
  const culprit = releaseFailure(groups, deploymentId);
  const explanation =
    culprit === undefined
      ? explainQuoting({
          kind: 'deployment',
          reason: `${summary}: ${statusDescription}`,
          summary,
          output: statusDescription,
        })
      : withPrefix(`${summary}. `, culprit);
  return { ...explanation, status, deploymentId, sinceMs };
}

/** The health of a job without a known problem, a deployment or a due evaluation. */
function steadyState({ job, missingNodes }: JobFacts, groups: readonly GroupFacts[]): JobHealth {
  if (isOnEveryNode(job) && groups.every(isEmpty)) {
    const reason = missingNodes();
    if (reason !== undefined) return { status: 'blocked', ...explain('placement', reason) };
    if (job.type === 'system')
      return { status: 'blocked', ...explain('placement', 'No node runs it; "job plan" shows why') };
    if (job.status === 'dead')
      return { status: 'blocked', ...explain('placement', 'No node has run it; "job eval" tries again') };
  }
  if (isBatch(job) && job.status === 'dead') return { status: 'complete', reason: 'All work has finished' };
  // Finished work of an earlier version is not always repeated, so batch jobs may have fewer allocations.
  const short = isBatch(job) ? undefined : groups.find(isShort);
  if (short !== undefined) {
    const { group, tally } = short;
    const reason = `Group ${quoted(group.name)} has ${tally.live} of ${desiredOf(short)} allocations`;
    return { status: tally.live === 0 ? 'failing' : 'degraded', ...explain('placement', reason), group: group.name };
  }
  // The evaluation that says why may have been collected, and a system job has no deployment without a placement.
  const stuck = job.type === 'system' && groups.find(({ tally }) => tally.live > 0 && tally.outdated === tally.live);
  if (stuck) {
    const { name: group } = stuck.group;
    const reason = `No node runs version ${job.version} of group ${quoted(group)}; "job plan" shows why`;
    return { status: 'degraded', ...explain('placement', reason), group };
  }
  const starting = sum(groups, ({ tally }) => tally.counts.starting);
  if (starting > 0) return { status: 'deploying', reason: `${allocations(starting)} starting` };
  return { status: 'healthy', reason: `${allocations(sum(groups, ({ tally }) => tally.running))} running` };
}

const allocations = (count: number): string => (count === 1 ? '1 allocation is' : `${count} allocations are`);
const isBatch = ({ type }: Job): boolean => type === 'batch' || type === 'sysbatch';
const isEmpty = ({ tally }: GroupFacts): boolean => tally.live + tally.complete === 0;
const isShort = (facts: GroupFacts): boolean => facts.tally.live + facts.tally.complete < desiredOf(facts);
const sum = <T>(items: readonly T[], count: (item: T) => number): number =>
  items.reduce((total, item) => total + count(item), 0);
