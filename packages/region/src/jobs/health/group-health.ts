import type { Allocation, Evaluation, Job, TaskGroup } from '@steppe/domain';
import { allocationCause, causeMessage, follows, type PlacementCause } from '@steppe/domain/internal';
import { DESCRIPTIONS } from '@steppe/scheduler/internal';
import { isInterrupted, isOnEveryNode, newer, type Example, type GroupTally } from './group-tally.js';
import { explain, explainQuoting, quoted, withPrefix, type JobHealth } from './health.js';

export interface GroupFacts {
  readonly job: Job;
  readonly group: TaskGroup;
  readonly tally: GroupTally;
  /** The evaluation that could not place the group, if that still holds. */
  readonly unplaced: Evaluation | undefined;
}

/** Number of allocations that a group should have. A system job wants one wherever the scheduler has placed one. */
export function desiredOf({ job, group, tally, unplaced }: GroupFacts): number {
  if (!isOnEveryNode(job)) return group.count ?? 1;
  return tally.live + tally.complete + tally.openFailures.length + (unplaced?.queuedAllocations[group.name] ?? 0);
}

/** What needs attention in a group; `undefined` if nothing does. */
export function groupProblem(facts: GroupFacts): JobHealth | undefined {
  const { group, tally, unplaced } = facts;
  const { counts, examples, complete, unknown } = tally;
  const isServing = counts.up + counts.shaky + complete > 0;
  const failing = isServing ? 'degraded' : 'failing';
  const blocked = isServing ? 'degraded' : 'blocked';
  const isShort = tally.live + complete < desiredOf(facts);
  const failed = tally.openFailures.reduce<Allocation | undefined>((a, b) => newer(b, a), undefined);
  const { outgoing, late, lastFailed } = tally;
  const successor = outgoing && [late, lastFailed].find((each) => each !== undefined && follows(each, outgoing));
  if (successor !== undefined) {
    const lead = 'A drain will stop an allocation at its deadline, but its replacement has failed. ';
    return { status: failing, ...withPrefix(lead, described(endOf(successor))) };
  }
  if (examples.down !== undefined) return { status: failing, ...described(examples.down, tally.lastFailed) };
  if (unplaced !== undefined) return { status: blocked, ...placementFailure(group.name, unplaced, facts.job) };
  // Allocations of the previous version keep up the count while a canary fails.
  if ((isShort || tally.outdated > 0) && failed !== undefined) return { status: failing, ...described(endOf(failed)) };
  if (examples.waiting !== undefined) return { status: blocked, ...described(examples.waiting) };
  if (unknown !== undefined) return { status: failing, ...described(endOf(unknown)) };
  return examples.shaky && { status: 'degraded', ...described(examples.shaky) };
}

/** @param predecessor - tells why allocations are replaced, which their replacements do not know */
export function described({ allocation, condition }: Example, predecessor?: Allocation): Omit<JobHealth, 'status'> {
  if (predecessor?.id === allocation.previousAllocation && condition.task === undefined) {
    const ended = endOf(predecessor).condition;
    const { reason, cause } = withPrefix(`${condition.cause?.summary ?? ''}: `, ended);
    return described({ allocation: predecessor, condition: { ...ended, ...condition, reason, cause } });
  }
  const { reason, cause, task = '', sinceMs } = condition;
  const subject = `${task === '' ? 'Group' : `Task ${quoted(task)} of group`} ${quoted(allocation.taskGroup)}`;
  return {
    ...withPrefix(`${subject}: `, { reason, cause }),
    group: allocation.taskGroup,
    allocationId: allocation.id,
    task: task || undefined,
    sinceMs,
  };
}

/** Why the allocations of a failed deployment did not become healthy; `undefined` if none of them tells. */
export function releaseFailure(
  groups: readonly GroupFacts[],
  deploymentId: string,
): Omit<JobHealth, 'status'> | undefined {
  const culprit = groups
    .flatMap(({ tally }) => tally.culprits.get(deploymentId) ?? [])
    .reduce<Allocation | undefined>((a, b) => newer(b, a), undefined);
  return culprit && described(endOf(culprit));
}

function endOf(allocation: Allocation): Example {
  const why = allocation.desiredDescription === DESCRIPTIONS.tainted ? 'a drain' : 'a stop of its allocation';
  const cause = allocationCause(allocation, allocation.modifyTimeMs);
  const fallback = isInterrupted(allocation)
    ? explain('interrupted', `The work was interrupted by ${why}`)
    : explain('setup', 'The allocation has failed');
  const task = cause?.task ?? '';
  const sinceMs = allocation.taskStates[task]?.finishedAtMs || allocation.modifyTimeMs;
  return { allocation, condition: { state: 'down', ...(cause ? explainQuoting(cause) : fallback), task, sinceMs } };
}

function placementFailure(group: string, evaluation: Evaluation, job: Job): Omit<JobHealth, 'status'> {
  const { causes = [], dimensionExhausted = {}, constraintFiltered = {} } = evaluation.failedTgAllocs[group] ?? {};
  // Evaluations of earlier releases have no causes.
  const [plain = 'No node is available'] = [
    ...Object.keys(dimensionExhausted).map((dimension) => `${dimension} exhausted`),
    ...Object.keys(constraintFiltered),
  ];
  const why = causes[0] === undefined ? plain : messageForReaders(causes[0], job);
  // Nothing evaluates such a job again, so the cause may be gone.
  const hasEnded = job.type === 'sysbatch' && job.status === 'dead';
  return {
    ...explain('placement', `Group ${quoted(group)} ${hasEnded ? 'could not' : 'cannot'} be placed: ${why}`),
    group,
    evaluationId: evaluation.id,
    sinceMs: evaluation.createTimeMs,
  };
}

/** All readers of a job get the same reason, so it has only what each of them may see. */
const messageForReaders = (cause: PlacementCause, job: Job): string =>
  causeMessage(cause, { mayReadNodes: false, mayReadJobs: (namespace) => namespace === job.namespace });
