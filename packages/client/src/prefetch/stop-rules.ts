import type { Allocation, AllocReport, AssignedAllocation, TaskGroup } from '@steppe/domain';
import { isTerminalAllocation, STOPPED_FOR_UPDATE } from '@steppe/domain/internal';
import { taskKind } from '../task/task-lifecycle.js';

/** An allocation of this node, as the rules see it. */
export interface AllocView {
  readonly assigned: Pick<AssignedAllocation, 'allocation'>;
  readonly group: TaskGroup | undefined;
  readonly report: Pick<AllocReport, 'taskStates'>;
}

/** The limit without a deployment, for drivers that have no timeout of their own. */
const MAX_WAIT_MS = 30 * 60_000;

/**
 * A stopped allocation as its runner sees it while the stop is deferred. Its hooks carry on as before, and so does the
 * next agent, which finds this version in the record.
 */
export const withStopDeferred = (stopped: AssignedAllocation): AssignedAllocation => ({
  ...stopped,
  allocation: { ...stopped.allocation, desiredStatus: 'run' },
});

/** Recognizes the result of {@link withStopDeferred}. Servers never combine this status and description. */
export const isStopDeferred = ({ desiredStatus, desiredDescription }: Allocation): boolean =>
  desiredStatus === 'run' && desiredDescription === STOPPED_FOR_UPDATE;

/** Whether all main tasks run. Otherwise, a deferred stop would only restart the old version. */
export function isServing({ group, report }: AllocView): boolean {
  const { taskStates } = report;
  const main = group?.tasks.filter((task) => taskKind(task) === 'main') ?? [];
  return main.length > 0 && main.every(({ name }) => taskStates[name]?.state === 'running');
}

/** Whether the servers still want a replacement to start on this node. A drain marks it for migration first. */
export const isWanted = (replacement: Allocation): boolean =>
  !isTerminalAllocation(replacement) && replacement.desiredTransition?.migrate !== true;

/** How much longer the predecessor of an allocation may wait for it. A restart of the agent does not extend that. */
export function remainingWaitMs({ assigned, group, report }: AllocView, nowMs: number): number {
  const update = assigned.allocation.deploymentId === '' ? undefined : group?.update;
  const deadlines = [update?.healthyDeadlineMs ?? 0, update?.progressDeadlineMs ?? 0].filter((ms) => ms > 0);
  const limitMs = deadlines.length === 0 ? MAX_WAIT_MS : Math.min(...deadlines);
  const receivedMs = Math.min(
    nowMs,
    ...Object.values(report.taskStates).map(({ events }) => events[0]?.timeMs ?? nowMs),
  );
  return Math.max(0, receivedMs + limitMs - nowMs);
}
