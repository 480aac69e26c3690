import type { AllocationListStub, TaskState } from '@steppe/api';
import type { TaskState as StoredTaskState } from '@steppe/domain';
import { allocationCause, type AllocationCause, type CauseSource } from '@steppe/domain/internal';
import { timeMs } from '../../format/time.js';

/** The fields that allocations share with their list entries. */
export type ListedAlloc = Pick<
  AllocationListStub,
  'ID' | 'Namespace' | 'JobID' | 'TaskGroup' | 'ClientStatus' | 'DesiredStatus'
> &
  Partial<
    Pick<
      AllocationListStub,
      'ClientDescription' | 'CreateIndex' | 'DeploymentStatus' | 'JobVersion' | 'NodeName' | 'TaskStates'
    >
  >;

/** The allocations of a group that have the same cause. */
export interface Failure {
  /** Equal for equal causes. */
  readonly key: string;
  readonly cause: AllocationCause;
  /** The newest of the allocations. */
  readonly example: ListedAlloc;
  readonly count: number;
}

const NS_PER_MS = 1e6;

const stateOf = (state: TaskState): StoredTaskState => ({
  state: state.State,
  failed: state.Failed,
  restarts: state.Restarts,
  lastRestartMs: timeMs(state.LastRestart) ?? 0,
  startedAtMs: timeMs(state.StartedAt) ?? 0,
  finishedAtMs: timeMs(state.FinishedAt) ?? 0,
  events: (state.Events ?? []).map(({ Type, Time, Message, DisplayMessage, Details }) => ({
    type: Type,
    timeMs: Time / NS_PER_MS,
    message: Message,
    displayMessage: DisplayMessage,
    // Nomad sends null for an event without details.
    details: { ...Details },
  })),
});

export function causeOf(alloc: ListedAlloc, nowMs: number): AllocationCause | undefined {
  const { Healthy, Timestamp } = alloc.DeploymentStatus ?? {};
  const source: CauseSource = {
    clientStatus: alloc.ClientStatus,
    clientDescription: alloc.ClientDescription ?? '',
    desiredStatus: alloc.DesiredStatus,
    jobVersion: alloc.JobVersion ?? 0,
    deploymentStatus: { healthy: Healthy ?? undefined, timestampMs: timeMs(Timestamp) ?? 0 },
    taskStates: Object.fromEntries(
      Object.entries(alloc.TaskStates ?? {}).map(([name, state]) => [name, stateOf(state)]),
    ),
  };
  return allocationCause(source, nowMs);
}

/** IDs, addresses and ports, by which the texts of one cause differ between allocations. */
const PARTICULARS = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|[\da-f]{12,}|\d{1,3}(?:\.\d{1,3}){3}|:\d+\b/g;

/** Groups allocations by their cause, the most frequent first. */
export function failuresOf(allocs: readonly ListedAlloc[], nowMs: number): readonly Failure[] {
  const failures = new Map<string, Failure>();
  for (const alloc of allocs.toSorted((a, b) => (b.CreateIndex ?? 0) - (a.CreateIndex ?? 0))) {
    const cause = causeOf(alloc, nowMs);
    if (cause === undefined) continue;
    const { kind, task, reason, check } = cause;
    // The events about one check differ in their result, and the progress of a download in its numbers.
    const what = check
      ? [check.service, check.name]
      : reason.replaceAll(kind === 'unhealthy' ? /\(.*/g : PARTICULARS, '');
    const key = JSON.stringify([alloc.TaskGroup, alloc.JobVersion, task, kind, what]);
    const known = failures.get(key) ?? { key, cause, example: alloc, count: 0 };
    failures.set(key, { ...known, count: known.count + 1 });
  }
  return [...failures.values()].toSorted((a, b) => b.count - a.count);
}
