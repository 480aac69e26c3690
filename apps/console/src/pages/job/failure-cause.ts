import type { AllocationListStub, TaskEvent } from '@steppe/api';
import { statusAt } from '../../parts/allocation-status.js';

/** Why an allocation has failed. */
interface Cause {
  readonly allocation: AllocationListStub;
  /** Absent if the cause concerns the whole allocation. */
  readonly task?: string;
  readonly reason: string;
}

const MAX_REASON = 500;

/** The last event about a check of a version that has not passed since. */
function failingCheck(events: readonly TaskEvent[], version: number): TaskEvent | undefined {
  const open = new Map<string, TaskEvent>();
  for (const event of events) {
    // Events without details have null there.
    const { check_service: service, check_name: name, job_version: named } = { ...event.Details };
    if (named !== `${version}`) continue;
    if (event.Type === 'Check Failing') open.set(`${service}\n${name}`, event);
    else if (event.Type === 'Check Passing') open.delete(`${service}\n${name}`);
  }
  return [...open.values()].at(-1);
}

/** Why a version of a job has failed, from the newest allocation that tells. */
export function causeOfVersion(allocations: readonly AllocationListStub[], version: number): Cause | undefined {
  const all = allocations.toSorted((a, b) => b.CreateIndex - a.CreateIndex);
  for (const allocation of all.filter(({ JobVersion }) => JobVersion === version)) {
    // At the time 0, no problem is over.
    const { Task: task = '', Reason: reason } = statusAt(allocation, 0).problem ?? {};
    if (reason !== undefined) return { allocation, reason, ...(task !== '' && { task }) };
  }
  // A revert updates allocations in place if it can. Only the events about their checks still name the version.
  for (const allocation of all) {
    for (const [task, { Events }] of Object.entries(allocation.TaskStates ?? {})) {
      const event = failingCheck(Events ?? [], version);
      if (event !== undefined) return { allocation, task, reason: event.DisplayMessage.slice(0, MAX_REASON) };
    }
  }
  return undefined;
}
