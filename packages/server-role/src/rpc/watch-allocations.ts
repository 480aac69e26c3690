import { nextAllocationsQuery } from '@steppe/agent-core/internal';
import type { AllocationIndexes, AllocationsQuery, NodeCredentials } from '@steppe/domain';
import type { NodeAllocations } from '@steppe/region';
import type { Clock } from '@steppe/runtime';

export interface WatchAllocationsDeps {
  readonly allocations: Pick<NodeAllocations, 'poll'>;
  readonly clock: Clock;
}

/**
 * Polls on behalf of a node until the wait time of its query has passed. Not a generator, which would keep the previous
 * reply in memory while it waits.
 */
export function watchAllocations(
  node: NodeCredentials,
  first: AllocationsQuery & { readonly signal: AbortSignal },
  { allocations, clock }: WatchAllocationsDeps,
): AsyncIterable<AllocationIndexes> {
  const deadlineMs = clock.monotonic() + first.maxWaitMs;
  let query: typeof first | undefined = first;
  const next = async (): Promise<IteratorResult<AllocationIndexes, undefined>> => {
    if (query === undefined || query.signal.aborted) return { done: true, value: undefined };
    const reply = await allocations.poll(node, query);
    const maxWaitMs = deadlineMs - clock.monotonic();
    query = maxWaitMs > 0 ? nextAllocationsQuery({ ...query, maxWaitMs }, reply) : undefined;
    return { done: false, value: reply };
  };
  return { [Symbol.asyncIterator]: () => ({ next }) };
}
