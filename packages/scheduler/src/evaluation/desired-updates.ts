import type { Allocation, Evaluation, Job } from '@steppe/domain';
import { DESIRED_UPDATES_WIRE, isCanarying, isTerminalAllocation, type DesiredUpdates } from '@steppe/domain/internal';
import type { DraftPlan } from '../worker/planner.js';

/** Mutable counters for one group. */
type Counts = { -readonly [Name in keyof DesiredUpdates]: number };

export interface PlannedChanges {
  readonly drafts: readonly Pick<DraftPlan, 'nodeUpdate' | 'nodeAllocation' | 'deployment'>[];
  /** The evaluation as its scheduler leaves it. */
  readonly evaluation: Pick<Evaluation, 'queuedAllocations'>;
}

/** Kinds of update by the description of a stopped allocation; the strings are Nomad's. */
const REPLACED_FOR: Readonly<Record<string, keyof DesiredUpdates>> = {
  'alloc is being updated due to job update': 'DestructiveUpdate',
  'alloc is being migrated': 'Migrate',
  'alloc was rescheduled because it failed': 'RescheduleNow',
};

/**
 * Counts the updates that a scheduler planned by group, whether or not it found nodes for them.
 * @param allocations - the job's current allocations
 */
export function desiredUpdates(
  job: Job,
  allocations: readonly Allocation[],
  { drafts, evaluation }: PlannedChanges,
): Readonly<Record<string, DesiredUpdates>> {
  const groups = new Map(job.taskGroups.map(({ name }) => [name, nothing()]));
  const of = (name: string): Counts => {
    const known = groups.get(name) ?? nothing();
    groups.set(name, known);
    return known;
  };
  const existing = new Map(allocations.map((each) => [each.id, each]));
  const stops = new Map(
    drafts.flatMap(({ nodeUpdate }) => Object.values(nodeUpdate).flat()).map((stop) => [stop.allocationId, stop]),
  );
  const touched = new Set<string>();
  for (const placed of drafts.flatMap(({ nodeAllocation }) => Object.values(nodeAllocation).flat())) {
    const { id, taskGroup, previousAllocation, jobModifyIndex, preemptedAllocations = [] } = placed;
    const before = existing.get(id);
    if (before !== undefined) {
      if (before.jobModifyIndex !== jobModifyIndex) of(taskGroup).InPlaceUpdate += 1;
      else if (placed.clientStatus === 'unknown' && before.clientStatus !== 'unknown') of(taskGroup).Disconnect += 1;
      else if (placed.followupEvalId !== before.followupEvalId) of(taskGroup).RescheduleLater += 1;
      else continue;
      touched.add(id);
      continue;
    }
    of(taskGroup).Preemptions += preemptedAllocations.length;
    const reason = REPLACED_FOR[stops.get(previousAllocation)?.desiredDescription ?? ''];
    of(taskGroup)[reason ?? (placed.deploymentStatus?.canary === true ? 'Canary' : 'Place')] += 1;
    if (reason !== undefined) touched.add(previousAllocation);
  }
  for (const id of stops.keys()) {
    const allocation = existing.get(id);
    if (allocation === undefined || touched.has(id)) continue;
    of(allocation.taskGroup).Stop += 1;
    touched.add(id);
  }
  const left = allocations.filter((each) => !isTerminalAllocation(each) && !touched.has(each.id));
  for (const [name, count] of Object.entries(evaluation.queuedAllocations)) {
    if (job.type === 'service' && placesCanaries(drafts, name)) {
      of(name).Canary += count;
      continue;
    }
    // Allocations that could not be replaced keep running in their old version.
    const outdated = left.filter((each) => each.taskGroup === name && each.jobModifyIndex !== job.jobModifyIndex);
    const replaced = Math.min(count, outdated.length);
    of(name).DestructiveUpdate += replaced;
    of(name).Place += count - replaced;
    of(name).Ignore -= replaced;
  }
  for (const { taskGroup } of left) of(taskGroup).Ignore += 1;
  return Object.fromEntries(groups);
}

/** Whether a plan places canaries for a group, which run alongside its old allocations. */
const placesCanaries = (drafts: PlannedChanges['drafts'], group: string): boolean =>
  drafts.some(({ deployment }) => isCanarying(deployment?.taskGroups[group]));

const nothing = (): Counts => ({ ...DESIRED_UPDATES_WIRE.empty });
