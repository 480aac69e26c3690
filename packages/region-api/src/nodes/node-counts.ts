import type { Node } from '@steppe/domain';
import type { Steps } from '@steppe/runtime/internal';
import { eachInSteps } from '@steppe/runtime/internal';
import type { Listing } from '../shared/listing.js';
import { shownAs } from '../shared/listing.js';

/** The first thing that keeps a node from full service, or `ready`. */
function conditionOf({ status, drain, schedulingEligibility, drivers }: Node): string {
  if (status !== 'ready') return status;
  if (drain !== undefined) return 'draining';
  if (schedulingEligibility === 'ineligible') return 'ineligible';
  return Object.values(drivers).some(({ detected, healthy }) => detected && !healthy) ? 'unhealthy' : 'ready';
}

export function* nodeCounts(nodes: readonly Node[]): Steps<Listing> {
  const counts = new Map<string, number>();
  yield* eachInSteps(nodes, (node) => {
    const condition = conditionOf(node);
    counts.set(condition, (counts.get(condition) ?? 0) + 1);
  });
  return yield* shownAs({ rows: [...counts] }, ([Status, Count]) => ({ Status, Count }));
}
