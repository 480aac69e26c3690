import type { FailedPlacement, PlacementCause } from '@steppe/api';
import { shortened } from '../data/message-text.js';
import { counted } from '../data/units.js';

export type Placement = Partial<FailedPlacement>;

const MAX_REASONS = 8;
const MAX_LENGTH = 400;
/** The scheduler checks one node of those with the same attributes, and gives this reason for the others. */
const SAME_CLASS = 'computed class ineligible';

const bounded = (reasons: readonly string[]): readonly string[] =>
  reasons.slice(0, MAX_REASONS).map((reason) => shortened(reason, MAX_LENGTH));
const commonFirst = (counts: Placement['ClassFiltered']): readonly (readonly [string, number])[] =>
  Object.entries(counts ?? {}).toSorted(([, a], [, b]) => b - a);
const nodes = (count: number): string => counted(count, 'node');

/** Lists the causes of a failed placement that the server has found. */
export const causesOf = ({ Causes }: Placement): readonly string[] =>
  bounded((Causes ?? []).map(({ Message }) => Message));

function withoutNodes({ NodesAvailable, NodePool, NodesInPool }: Placement): string {
  if (NodesInPool === 0) return `No node in the node pool "${NodePool}" is ready and eligible.`;
  const where = Object.keys(NodesAvailable ?? {}).join(' or ');
  return `No node is ready and eligible in ${where || 'the datacenters of the job'}.`;
}

/** The scheduler's counts of filtered and exhausted nodes, in sentences. */
export function countsOf(placement: Placement): readonly string[] {
  const { NodesEvaluated = 0, NodesExhausted = 0 } = placement;
  if (NodesEvaluated === 0) return bounded([withoutNodes(placement)]);
  const exhausted = commonFirst(placement.DimensionExhausted);
  const filtered = commonFirst(placement.ConstraintFiltered);
  const alike = placement.ConstraintFiltered?.[SAME_CLASS];
  return bounded([
    ...exhausted.map(([what, count]) =>
      /^(?:cpu|cores|memory|disk)$/.test(what)
        ? `${nodes(count)} ${count === 1 ? 'does' : 'do'} not have enough ${what}.`
        : `Exhausted on ${nodes(count)}: ${what}.`,
    ),
    ...(NodesExhausted > 0 && exhausted.length === 0 ? [`Resources are exhausted on ${nodes(NodesExhausted)}.`] : []),
    ...filtered.filter(([why]) => why !== SAME_CLASS).map(([why, count]) => `${nodes(count)} filtered: ${why}.`),
    ...(alike === undefined ? [] : [`${nodes(alike)} filtered: same attributes as a node that failed a constraint.`]),
    ...commonFirst(placement.ClassFiltered).map(
      ([name, count]) => `${nodes(count)} filtered in the node class "${name}".`,
    ),
  ]);
}

/** Returns an absent volume, or else the reason that excludes the most evaluated nodes. */
export function mainReasonOf(placement: Placement): string {
  const weight = ({ Kind, Nodes }: PlacementCause): number =>
    Kind === 'absent-volume' ? Infinity : Kind === 'nodes' ? 0 : Nodes;
  const Causes = (placement.Causes ?? []).toSorted((a, b) => weight(b) - weight(a));
  return causesOf({ Causes })[0] ?? countsOf(placement)[0] ?? 'No node is feasible.';
}
