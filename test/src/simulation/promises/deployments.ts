// A deployment counts truly, ends for a true reason, and reverts to the newest stable version.
import type { Allocation, Deployment, Job } from '@steppe/domain';
import { jobVersions } from '@steppe/region/internal';
import type { StateSnapshot } from '@steppe/state';
import { ALLOCATIONS, DEPLOYMENTS, NODES } from '@steppe/state/internal';
import { isOnEveryNode } from '../job-file.js';
import {
  allocationsOf,
  deploymentOf,
  groupIn,
  holdsSlot,
  isActive,
  isApp,
  isCanary,
  isHealthy,
  isLive,
  isRunning,
  jobIn,
  keyOf,
  label,
  waitsForCanaries,
} from '../rows.js';
import { SECOND } from '../time.js';
import { expectThat, PLAN_AGE_MS, versionKey, type View } from './ledger.js';
import type { Decision } from './plans.js';
import { hasStickyVolume, isOpen, nodesWithRoom, specOf, type Spec } from './room.js';
import { differs } from './stops.js';

export function checkPlannedDeployment(decision: Decision): void {
  const { state, plan, added, stops } = decision;
  const job = jobIn(state, plan.job.id);
  for (const { deploymentId, status, statusDescription } of plan.deploymentUpdates ?? []) {
    const isCurrent =
      job?.stop === false && state.get(DEPLOYMENTS, deploymentId)?.jobModifyIndex === job.jobModifyIndex;
    expectThat(
      isCurrent === (status === 'successful') && statusDescription.includes('stopped') === (job?.stop !== false),
      'a deployment is cancelled only by a change of its job',
      status,
    );
    if (status === 'successful') checkSuccess(decision, state.get(DEPLOYMENTS, deploymentId) as Deployment);
  }
  if (job?.stop !== false) return;
  const current = deploymentOf(state, job);
  for (const group of job.taskGroups) {
    const { maxParallel = 0, canary = 0 } = group.update ?? {};
    const own = allocationsOf(state, job.id, group.name);
    const updated = own.find(({ id }) => stops.get(id) === 'alloc is being updated due to job update');
    const isHalted = maxParallel > 0 && (current?.status === 'paused' || current?.status === 'failed');
    expectThat(!isHalted || updated === undefined, 'a halted deployment updates nothing', job.id);
    const unhealthy = own.find(
      (each) =>
        each.deploymentId === current?.id &&
        each.deploymentStatus?.healthy === false &&
        job.type === 'service' &&
        !isCanary(each) &&
        (isRunning(each)
          ? state.get(NODES, each.nodeId)?.status === 'ready'
          : holdsSlot(each) && each.clientStatus === 'failed' && each.nextAllocation === '') &&
        !stops.get(each.id)?.includes('not needed'),
    );
    const isFailing = maxParallel > 0 && current?.status === 'running' && unhealthy !== undefined;
    expectThat(!isFailing || updated === undefined, 'an unhealthy allocation holds up its update', job.id);
    const canaries = added.filter((each) => isCanary(each) && each.taskGroup === group.name);
    if (plan.deployment?.createIndex === 0) checkGoals(decision, { job, group }, canaries.length);
    if (canaries.length === 0) continue;
    if (isOnEveryNode(job)) {
      const { desiredCanaries = 0 } = plan.deployment?.taskGroups[group.name] ?? {};
      const share = Math.ceil((canary * own.filter(holdsSlot).length) / 100);
      expectThat(
        current !== undefined || desiredCanaries <= Math.min(share, maxParallel),
        'a group has no more canaries than it asks for',
        job.id,
      );
      continue;
    }
    const older = own.filter(
      (each) => isCanary(each) && isLive(each) && each.clientStatus !== 'unknown' && !stops.has(each.id),
    );
    const isReplaced = ({ id }: Allocation): boolean =>
      canaries.some(({ previousAllocation }) => previousAllocation === id);
    const total = canaries.length + older.filter((each) => !isReplaced(each)).length;
    expectThat(total <= canary && !hasStickyVolume(group), 'a group has no more canaries than it asks for', job.id);
  }
  for (const [name, progress] of Object.entries(plan.deployment?.taskGroups ?? {})) {
    const { update, count = 1 } = groupIn(job, name) ?? {};
    const isTrue =
      (update?.maxParallel ?? 0) > 0 &&
      progress.autoRevert === update?.autoRevert &&
      (isOnEveryNode(job) || (progress.desiredTotal <= count && [0, update.canary].includes(progress.desiredCanaries)));
    expectThat(isTrue, 'a deployment follows its update block', `${job.id}.${name} ${JSON.stringify(progress)}`);
    if (!isOnEveryNode(job)) continue;
    const written = Object.values(plan.nodeAllocation)
      .flat()
      .filter(({ taskGroup }) => taskGroup === name);
    const after = [
      ...allocationsOf(state, job.id, name).filter(
        ({ id }) => !stops.has(id) && !written.some((each) => each.id === id),
      ),
      ...written,
    ];
    const members = after.filter(
      (each) => each.deploymentId === plan.deployment?.id && isLive(each) && each.clientStatus !== 'unknown',
    );
    const isCounted =
      progress.desiredTotal >= members.length &&
      progress.desiredTotal <= after.filter((each) => each.desiredStatus === 'run').length;
    expectThat(
      isCounted,
      'a deployment counts truly',
      `${job.id}.${name} has ${members.length} of ${progress.desiredTotal}`,
    );
  }
}

/** A new deployment wants every slot, and canaries if the tasks change. */
function checkGoals(decision: Decision, spec: Spec, canaries: number): void {
  const { state, plan, ledger, stops } = decision;
  const { job, group } = spec;
  const { maxParallel = 0, canary = 0 } = group.update ?? {};
  const own = allocationsOf(state, job.id, group.name);
  const holders = own.filter((each) => holdsSlot(each) && !isCanary(each));
  const isCalm =
    own.every(
      (each) =>
        each.jobModifyIndex !== job.jobModifyIndex &&
        each.clientStatus !== 'lost' &&
        !(isCanary(each) && holdsSlot(each)),
    ) &&
    holders.every(
      (each) =>
        isRunning(each) &&
        !each.desiredTransition?.migrate &&
        state.rows(NODES).some((node) => node.id === each.nodeId && isOpen(node)),
    );
  if (!isCalm || maxParallel === 0 || group.count === 0 || waitsForCanaries(group, plan.deployment)) return;
  const { desiredTotal = 0, desiredCanaries = 0 } = plan.deployment?.taskGroups[group.name] ?? {};
  const changing = holders.filter(
    (each) => differs(specOf(decision, each).group, group) && !stops.get(each.id)?.includes('not needed'),
  );
  const isGated = changing.length > 0 && !hasStickyVolume(group) && !ledger.deployed.has(versionKey(job));
  const fitting = changing.filter((each) => nodesWithRoom(decision, spec, each).some(({ id }) => id === each.nodeId));
  const share = Math.min(
    maxParallel,
    job.taskGroups.length > 1 ? 0 : fitting.length,
    Math.ceil((canary * changing.length) / 100),
  );
  const isTrue = isOnEveryNode(job)
    ? desiredCanaries === canaries && canaries >= (isGated ? share : 0)
    : desiredTotal === group.count && (!isGated || desiredCanaries === canary);
  expectThat(
    isTrue,
    'a deployment follows its update block',
    `${job.id}.${group.name} wants ${desiredTotal}, and ${desiredCanaries} canaries`,
  );
}

function checkSuccess(decision: Decision, deployment: Deployment): void {
  const { state, stops } = decision;
  const job = jobIn(state, deployment.jobId) as Job;
  for (const [name, { desiredCanaries, promoted }] of Object.entries(
    (decision.plan.deployment ?? deployment).taskGroups,
  )) {
    const isAway = ({ id, nodeId, clientStatus }: Allocation): boolean =>
      (decision.plan.nodeAllocation[nodeId]?.find((each) => each.id === id)?.clientStatus ?? clientStatus) ===
      'unknown';
    const live = allocationsOf(state, job.id, name).filter(
      (each) => isLive(each) && !isAway(each) && !stops.has(each.id),
    );
    const unproven = live.find((each) =>
      each.deploymentId === deployment.id
        ? each.deploymentStatus?.healthy === undefined
        : !isOnEveryNode(job) && each.jobModifyIndex !== job.jobModifyIndex,
    );
    const hasFailedCanary = allocationsOf(state, job.id, name).some(
      (each) =>
        each.deploymentId === deployment.id &&
        isCanary(each) &&
        holdsSlot(each) &&
        each.clientStatus === 'failed' &&
        state.rows(NODES).some((node) => node.id === each.nodeId && isOpen(node)),
    );
    const { desiredTotal } = (decision.plan.deployment ?? deployment).taskGroups[name] ?? {};
    const members = live.filter(({ deploymentId }) => deploymentId === deployment.id);
    const failed = allocationsOf(state, job.id, name).filter(
      (each) => each.deploymentId === deployment.id && each.clientStatus === 'failed',
    );
    // An allocation that was healthy before its node disconnected may still count.
    const away = allocationsOf(state, job.id, name).filter(
      (each) => each.deploymentId === deployment.id && isAway(each) && each.deploymentStatus?.healthy === true,
    );
    const surplus = (desiredTotal ?? -1) - members.length;
    const isCounted = !isOnEveryNode(job) || failed.length > 0 || (surplus >= 0 && surplus <= away.length);
    expectThat(isCounted, 'a deployment counts truly', `${job.id}.${name} has ${members.length} of ${desiredTotal}`);
    const isDone = unproven === undefined && !hasFailedCanary && (desiredCanaries === 0 || promoted);
    expectThat(isDone, 'a deployment succeeds only once it is done', unproven ? label(unproven) : `${job.id}.${name}`);
  }
}

/** Records the members of deployments and their progress. */
export function recordMember({ ledger, region }: View, allocation: Allocation): void {
  const { id, deploymentId, taskGroup, deploymentStatus } = allocation;
  if (deploymentId === '') return;
  const key = `${deploymentId} ${taskGroup}`;
  const members = ledger.members.get(key) ?? new Map<string, boolean | undefined>();
  const healthy = members.get(id) === false ? false : deploymentStatus?.healthy;
  if (members.size === 0 || (healthy === true && members.get(id) !== true)) ledger.progressAtMs.set(key, region.nowMs);
  ledger.members.set(key, members.set(id, healthy));
}

export function checkDeploymentWrite(
  view: View,
  old: Deployment | undefined,
  deployment: Deployment,
  before: StateSnapshot,
): void {
  const { ledger, region } = view;
  for (const [name, group] of Object.entries(deployment.taskGroups)) {
    const key = `${deployment.id} ${name}`;
    const was = old?.taskGroups[name];
    const isCommanded = ledger.step?.do === 'promote' || (ledger.step?.do === 'promote-second-group' && name === 'aux');
    const isPromoted = group.promoted && was?.promoted === false;
    const isHeld = ledger.step?.do === 'pause' || ledger.step?.do === 'resume';
    const isReset =
      ((isCommanded || isHeld) && group.requireProgressByMs !== was?.requireProgressByMs) ||
      (isActive(deployment) && old?.status !== deployment.status);
    if (was === undefined || isPromoted || isReset) ledger.progressAtMs.set(key, region.nowMs);
    const isWanted =
      isCommanded ||
      ((ledger.step?.do !== 'promote-second-group' || group.autoPromote) &&
        deployment.status === 'running' &&
        (group.desiredCanaries === 0 || group.autoPromote));
    expectThat(!isPromoted || isWanted, 'canaries wait for a promotion', deployment.jobId);
    if (!isActive(old ?? deployment)) continue;
    const dueMs = group.progressDeadlineMs && (ledger.progressAtMs.get(key) ?? 0) + group.progressDeadlineMs;
    expectThat(
      Math.abs(group.requireProgressByMs - dueMs) < PLAN_AGE_MS,
      'a deployment shows its progress deadline',
      `${deployment.jobId}.${name}`,
    );
    const health = [...(ledger.members.get(key)?.values() ?? [])];
    const counts = [health, health.filter(Boolean), health.filter((each) => each === false)].map(
      ({ length }) => length,
    );
    const shown = [group.placedAllocs, group.healthyAllocs, group.unhealthyAllocs];
    expectThat(
      shown.join() === counts.join(),
      'a deployment counts truly',
      `${deployment.jobId}.${name} has ${counts.join()}, not ${shown.join()}`,
    );
  }
  checkDescription(deployment, old);
  const goalsOf = ({ taskGroups }: Deployment): string =>
    Object.values(taskGroups)
      .map(({ desiredTotal }) => desiredTotal)
      .join();
  expectThat(
    old === undefined || isActive(old) || goalsOf(old) === goalsOf(deployment),
    'a deployment that has ended stays as it is',
    deployment.jobId,
  );
  const isItsJob = (job: Job | undefined): boolean =>
    job?.stop === false && job.createIndex === deployment.jobCreateIndex;
  expectThat(
    old !== undefined || [before, view.state].some((each) => isItsJob(jobIn(each, deployment.jobId))),
    'a stopped job does not run',
    `a deployment of ${deployment.jobId}`,
  );
  if (old === undefined || old.status === deployment.status) return;
  expectThat(isActive(old), 'a deployment ends once', deployment.jobId);
  expectThat(
    old.status !== 'paused' || !deployment.statusDescription.includes('deadline'),
    'a paused deployment has no deadline',
    deployment.jobId,
  );
  if (deployment.status === 'failed') checkFailure(view, deployment, before);
}

function checkDescription(
  { status, statusDescription, taskGroups, jobId }: Deployment,
  old: Deployment | undefined,
): void {
  const groups = Object.values(taskGroups).filter(({ desiredCanaries, promoted }) => desiredCanaries > 0 && !promoted);
  expectThat(
    (status === 'paused') === statusDescription.includes('paused'),
    'a deployment says what it waits for',
    `${jobId}: ${statusDescription}`,
  );
  // Nomad describes a deployment when it begins, and after each command.
  if (status !== 'running' || (groups.length > 0 && old?.statusDescription === statusDescription)) return;
  const waitsFor =
    groups.length === 0 ? /running$/ : groups.every(({ autoPromote }) => autoPromote) ? /automatic/ : /manual/;
  expectThat(waitsFor.test(statusDescription), 'a deployment says what it waits for', `${jobId}: ${statusDescription}`);
}

/** The groups whose progress deadline had passed at a time. */
export const lateGroups = ({ ledger }: View, { id, taskGroups }: Deployment, atMs: number): readonly string[] =>
  Object.entries(taskGroups).flatMap(([name, group]) => {
    const goal =
      group.promoted || group.desiredCanaries === 0
        ? group.desiredTotal
        : Math.min(group.desiredCanaries, group.desiredTotal);
    const dueMs = (ledger.progressAtMs.get(`${id} ${name}`) ?? 0) + (group.progressDeadlineMs || Infinity);
    return group.healthyAllocs < goal && dueMs <= atMs ? name : [];
  });

function checkFailure(view: View, deployment: Deployment, before: StateSnapshot): void {
  const { state, ledger, region } = view;
  const { jobId, statusDescription, taskGroups } = deployment;
  const unhealthy = [before, state]
    .flatMap((each) => each.rows(ALLOCATIONS))
    .filter(
      (each) =>
        each.deploymentId === deployment.id && each.deploymentStatus?.healthy === false && each.desiredStatus === 'run',
    );
  const failed =
    (ledger.step?.do.startsWith('fail') === true && statusDescription.includes('marked')) ||
    ledger.step?.do === 'mark-unhealthy'
      ? Object.keys(taskGroups)
      : statusDescription.includes('deadline')
        ? lateGroups(view, deployment, region.nowMs + 3 * SECOND)
        : unhealthy.filter((each) => !hasSecondChance(view, each)).map(({ taskGroup }) => taskGroup);
  expectThat(failed.length > 0, 'a deployment fails for a true reason', `${jobId}: ${statusDescription}`);
  if (statusDescription.includes('- rolling back')) ledger.stable.add(versionKey(jobIn(state, jobId) as Job));
  const job = jobIn(before, jobId);
  const isOutdated = job?.stop !== false || job.jobModifyIndex !== deployment.jobModifyIndex;
  expectThat(
    !isOutdated || (statusDescription.includes('marked') && !statusDescription.includes('rolling back')),
    'an outdated deployment is cancelled',
    `${jobId}: ${statusDescription}`,
  );
  if (isOutdated || region.nowMs - job.submitTimeMs < PLAN_AGE_MS) return;
  const stable = jobVersions(before, keyOf(jobId)).find((each) => ledger.stable.has(versionKey(each)));
  const reverts =
    failed.some((name) => taskGroups[name]?.autoRevert) &&
    stable !== undefined &&
    specification(stable) !== specification(job);
  const now = jobIn(state, jobId) ?? job;
  if (ledger.step !== undefined && 'job' in ledger.step && ledger.step.do !== 'fail') return;
  const isRight = reverts
    ? now.version > job.version && specification(now) === specification(stable)
    : now.version === job.version;
  expectThat(isRight, 'auto_revert returns to the newest stable version', `${jobId}: ${statusDescription}`);
}

const specification = ({
  taskGroups,
  priority,
  datacenters,
  nodePool,
  constraints,
  affinities,
  allAtOnce,
}: Job): string => JSON.stringify([taskGroups, priority, datacenters, nodePool, constraints, affinities, allAtOnce]);

/** Whether a deployment waits for the replacement of an unhealthy allocation, whatever has happened to it before. */
export function hasSecondChance(view: View, allocation: Allocation): boolean {
  const { job, group } = specOf(view, allocation);
  return job.type === 'service' && group.update?.progressDeadlineMs !== 0 && group.reschedulePolicy?.unlimited === true;
}

/** At rest, the history has the last six versions, and exactly those are stable that were deployed. */
export function checkVersions({ state, ledger }: View, job: Job): void {
  if (job.parentId !== '') return;
  const versions = jobVersions(state, keyOf(job.id));
  const wrong = versions.find((each) => each.stable !== ledger.stable.has(versionKey(each)));
  expectThat(wrong === undefined, 'a version is stable once it is deployed', `${job.id} v${wrong?.version}`);
  const untagged = versions.filter(({ versionTag }) => versionTag === undefined).length;
  // An app also keeps the versions of its releases.
  const isKept = versions.length >= Math.min(6, job.version + 1) && (untagged <= 6 || isApp(job));
  expectThat(isKept, 'six versions are kept', `${job.id} has ${versions.length}`);
  expectThat(!ledger.tags.has(job.id) || versions.some((each) => each.versionTag), 'a tagged version is kept', job.id);
}

/** Whether canaries wait, and enough of them are healthy. */
export function isPromotable(state: StateSnapshot, { taskGroups, status }: Deployment): boolean {
  const groups = Object.values(taskGroups);
  const healthyOf = (ids: readonly string[]): number =>
    ids.flatMap((id) => state.get(ALLOCATIONS, id) ?? []).filter(isHealthy).length;
  return (
    status === 'running' &&
    groups.some(({ desiredCanaries, promoted }) => desiredCanaries > 0 && !promoted) &&
    groups.every(({ desiredCanaries, placedCanaries }) => healthyOf(placedCanaries) >= desiredCanaries)
  );
}

/** @param views - before and after the command */
export function checkRefusedPromotion(views: readonly View[], jobId: string): void {
  const wasPossible = views.every(({ state }) => {
    const job = jobIn(state, jobId);
    const deployment = job && deploymentOf(state, job);
    return deployment !== undefined && isPromotable(state, deployment);
  });
  expectThat(!wasPossible, 'healthy canaries can be promoted', jobId);
}

/** Checks the deployment that a command has just promoted. */
export function checkPromoted({ state }: View, deploymentId: string, group: string): void {
  const { jobId = '', taskGroups } = state.get(DEPLOYMENTS, deploymentId) ?? {};
  expectThat(taskGroups?.[group]?.promoted !== false, 'a promotion has its effect', jobId);
}
