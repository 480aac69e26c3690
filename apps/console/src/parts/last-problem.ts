import type { AllocationListStub } from '@steppe/api';
import { reasonOf } from '../data/allocation-reason.js';

/** Why a task failed: the last event of the task itself, not the restart decision that followed. */
export function lastProblem(allocation: AllocationListStub): string {
  const failed = Object.values(allocation.TaskStates ?? {}).filter(({ Failed }) => Failed);
  const events = failed.flatMap(({ Events }) => Events ?? []).toSorted((a, b) => b.Time - a.Time);
  const cause = events.find(({ Type }) => !/^(Not Restarting|Restarting|Killing|Killed)$/.test(Type));
  return (cause ?? events[0])?.DisplayMessage ?? reasonOf(allocation);
}
