import type { Allocation } from '@steppe/domain';
import { isCanarying, isTerminalAllocation, type GroupDeployment } from '@steppe/domain/internal';
import { countBeforePromotion, splitCanaries, withoutExtraCanaries } from './canaries.js';
import type { NameIndex } from './name-index.js';
import { placements } from './placements.js';
import { endOf, type AllocationChanges, type GroupInput } from './reconciliation.js';
import { withoutReturned } from './same-names.js';
import { classifyAllocations, type ClassifiedAllocations } from './classify-allocations.js';
import { outgoingOf, outgoingStops, wantedSuccessors } from './successors.js';
import { withoutSurplus } from './surplus.js';
import { versionChanges, withOwnNames } from './version-changes.js';

/** Changes to the allocations of a group, and to its part of the deployment. */
export interface GroupChanges extends AllocationChanges {
  /** The group's part of the deployment after the plan; `undefined` if it has none. */
  readonly progress: GroupDeployment | undefined;
  /** Whether nothing is left to place, update or replace, now or later. */
  readonly isDone: boolean;
}

/** Reconciles a group's allocations with its desired state. The job must not be stopped. */
export function reconcileGroup(input: GroupInput): GroupChanges {
  const { group, node, isWaiting } = input;
  const count = group.count ?? 1;
  if (count === 0 && !isWaiting) return stopAll(input);
  const split = splitCanaries(input);
  const canaries = withoutExtraCanaries(classifyAllocations(split.canaries, input), input);
  const outgoing = outgoingOf(split.others);
  const others = classifyAllocations(
    split.others.filter((each) => !outgoing.has(each)),
    input,
  );
  const single = withoutReturned(others.kept, input);
  const migrating = others.leaving.filter(({ reason }) => reason === 'migrates').length;
  const fill = (room: number) => {
    const { kept, stops: surplus } = withoutSurplus(single.kept, { room, migrating }, input);
    const versions = withOwnNames(versionChanges(isWaiting ? [] : kept, input), kept);
    return { kept, surplus, versions, ...placements(input, { canaries, others, kept, versions, room }) };
  };
  const promoted = fill(count);
  // Differs from Nomad: a lower count applies at the promotion, so that a failed canary costs nothing.
  const room = isWaiting || isCanarying(promoted.progress) ? countBeforePromotion(others, input) : count;
  const { kept, surplus, versions, wanted, names, progress, isDone } = room > count ? fill(room) : promoted;

  const away = awayAllocations(others.away, names, input);
  const replaced = new Set(wanted.map(({ previous }) => previous));
  const staying = new Set([...kept, ...canaries.kept].filter((each) => !replaced.has(each)));
  const holders = kept.filter((each) => staying.has(each));
  const delayed = [...others.delayed, ...canaries.delayed].filter(({ allocation }) => staying.has(allocation));
  // Otherwise they would be rescheduled whenever the count is raised again.
  const dropped = others.leaving
    .filter(({ allocation, reason }) => reason === 'has failed' && !replaced.has(allocation))
    .map(({ allocation }) => ({ allocation, stop: endOf(allocation, node) }));
  const stops = [
    ...split.stops,
    ...canaries.stops,
    ...others.stops,
    ...single.stops,
    ...surplus,
    ...away.stops,
    ...dropped,
    ...outgoingStops(outgoing, { names, staying: holders }, input),
  ];
  const successors = wantedSuccessors({ staying: holders, inPlace: versions.inPlace }, input)
    // A successor is optional while there are canaries. A canary may need the only free room, and that must not make
    // its deployment look blocked.
    .map((each) => ({ ...each, isOptional: isCanarying(progress) }));
  // A plan writes each allocation at most once.
  const changed = new Set([...stops.map(({ allocation }) => allocation), ...versions.inPlace]);
  return {
    stops,
    inPlace: versions.inPlace.map((allocation) => ({ allocation, group })),
    notes: [
      ...[...canaries.notes, ...others.notes].filter((each) => !changed.has(each)),
      ...canaries.away.flatMap(({ note }) => note ?? []),
      ...away.notes,
      ...delayNotes(delayed, input),
    ],
    wanted: [...wanted, ...successors],
    progress,
    isDone: isDone && delayed.length === 0,
  };
}

function stopAll({ allocations, node }: GroupInput): GroupChanges {
  const stops = allocations
    .filter((each) => !isTerminalAllocation(each))
    .map((allocation) => ({ allocation, stop: endOf(allocation, node) }));
  return { stops, inPlace: [], notes: [], wanted: [], progress: undefined, isDone: true };
}

/** Allocations on disconnected nodes stay if something replaces them. Otherwise the group's count was reduced. */
function awayAllocations(
  away: ClassifiedAllocations['away'],
  names: NameIndex,
  { node }: GroupInput,
): Pick<AllocationChanges, 'stops' | 'notes'> {
  const surplus = away.filter(({ allocation }) => !names.has(allocation.name));
  return {
    stops: surplus.map(({ allocation }) => ({ allocation, stop: endOf(allocation, node) })),
    notes: away.filter(({ allocation }) => names.has(allocation.name)).flatMap(({ note }) => note ?? []),
  };
}

/** Records on failed allocations which evaluation will replace them. */
const delayNotes = (
  delayed: ClassifiedAllocations['delayed'],
  { followUps, evaluation }: GroupInput,
): readonly Allocation[] =>
  delayed
    .filter(
      ({ allocation: { followupEvalId: id } }) => id === '' || evaluation(id)?.triggeredBy === 'max-disconnect-timeout',
    )
    .toSorted((a, b) => a.dueMs - b.dueMs)
    .map(({ allocation, dueMs }) => ({ ...allocation, followupEvalId: followUps.reschedule(dueMs) }));
