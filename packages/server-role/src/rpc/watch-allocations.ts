import { nextAllocationsQuery } from '@steppe/agent-core/internal';
import type { AllocationIndexes, AllocationsQuery, NodeCredentials } from '@steppe/domain';
import type { NodeAllocations } from '@steppe/region';
import { sleep, type Clock } from '@steppe/runtime';
import type { ReplyPacer } from './reply-pacer.js';

export interface WatchAllocationsDeps {
  readonly allocations: Pick<NodeAllocations, 'poll'>;
  readonly pacer: Pick<ReplyPacer, 'recordReply'>;
  readonly clock: Clock;
}

/**
 * Polls on behalf of a node until the wait time of its query has passed. Not a generator, which would keep the previous
 * reply in memory while it waits.
 */
export function watchAllocations(
  node: NodeCredentials,
  first: AllocationsQuery & { readonly signal: AbortSignal },
  { allocations, pacer, clock }: WatchAllocationsDeps,
): AsyncIterable<AllocationIndexes> {
  const deadlineMs = clock.monotonic() + first.maxWaitMs;
  let query: typeof first | undefined = first;
  let pauseMs = 0;
  const next = async (): Promise<IteratorResult<AllocationIndexes, undefined>> => {
    if (query === undefined || query.signal.aborted) return { done: true, value: undefined };
    if (pauseMs > 0) await sleep(clock, pauseMs, query);
    const reply = await allocations.poll(node, query);
    const leftMs = deadlineMs - clock.monotonic();
    pauseMs = leftMs > 0 ? Math.min(leftMs, pacer.recordReply(node.id)) : 0;
    query = leftMs > 0 ? nextAllocationsQuery({ ...query, maxWaitMs: leftMs - pauseMs }, reply) : undefined;
    return { done: false, value: reply };
  };
  return { [Symbol.asyncIterator]: () => ({ next }) };
}
