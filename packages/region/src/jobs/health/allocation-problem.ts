import type { Allocation } from '@steppe/domain';
import { allocationCause, isTerminalAllocation, type AllocationCause } from '@steppe/domain/internal';
import { conditionOf, type Condition } from './allocation-condition.js';

/** What is wrong with one allocation, or was at its end. */
export interface AllocationProblem extends Pick<AllocationCause, 'task' | 'reason' | 'logsHelp'> {
  readonly status: 'failed' | 'restarting' | 'restarted' | 'unhealthy' | 'waiting' | 'starting';
  /** When it is over, unless the allocation changes before. */
  readonly untilMs?: number;
}

/** It follows from the allocation alone, without a clock, so that replies can be cached and blocking queries miss nothing. */
export function allocationProblem(allocation: Allocation): AllocationProblem | undefined {
  const { modifyTimeMs, deploymentId, deploymentStatus, clientStatus, taskStates } = allocation;
  const cause = allocationCause(allocation, modifyTimeMs);
  const hasFailedTask = Object.values(taskStates).some(({ failed }) => failed);
  if (isTerminalAllocation(allocation) || clientStatus === 'unknown' || hasFailedTask) {
    if (cause === undefined) return undefined;
    const { kind, task, reason, logsHelp } = cause;
    const status = kind === 'missing' ? 'waiting' : isAboutHealth(cause) && !hasFailedTask ? 'unhealthy' : 'failed';
    return { status, task, reason, logsHelp };
  }
  // The failures of its predecessors are not its own.
  const { rescheduleTracker: _, ...alone } = allocation;
  const isJudged = deploymentId !== '' && deploymentStatus?.healthy === undefined;
  const conditionAt = (atMs: number): Condition => conditionOf(alone, atMs, isJudged);
  const { state, reason, task, untilMs: nextMs } = conditionAt(modifyTimeMs);
  if (reason === '') return undefined;
  if (task === undefined) {
    return { status: 'unhealthy', task: cause?.task ?? '', reason, logsHelp: cause?.logsHelp ?? false };
  }
  // A job recovers from a restart loop in two steps.
  const untilMs = nextMs && (conditionAt(nextMs).state === 'shaky' ? conditionAt(nextMs).untilMs : nextMs);
  return {
    status: statusOf(state, cause),
    task,
    reason,
    // Only a restart loop outlasts its cause.
    logsHelp: cause?.logsHelp ?? true,
    ...(untilMs !== undefined && conditionAt(untilMs).reason === '' && { untilMs }),
  };
}

const isAboutHealth = ({ kind }: AllocationCause): boolean => kind === 'check' || kind === 'unhealthy';

function statusOf(state: Condition['state'], cause: AllocationCause | undefined): AllocationProblem['status'] {
  if (state === 'waiting' || state === 'starting') return state;
  if (state === 'shaky') return 'restarted';
  return cause !== undefined && isAboutHealth(cause) ? 'unhealthy' : 'restarting';
}
