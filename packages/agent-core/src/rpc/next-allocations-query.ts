import type { AllocationIndexes, AllocationsQuery } from '@steppe/domain';

/**
 * The query of a node that has applied a reply; `undefined` if the reply is stale or from another epoch. Server and node
 * both compute it, so that a stream needs no message from the node.
 */
export function nextAllocationsQuery<Query extends AllocationsQuery>(
  query: Query,
  { index, allocs, region, volumeStamp }: AllocationIndexes,
): Query | undefined {
  const { minIndex, epoch = '' } = query;
  if (index <= minIndex || (epoch !== '' && epoch !== region?.epoch)) return undefined;
  return {
    ...query,
    minIndex: index,
    count: Object.keys(allocs).length,
    ...(volumeStamp !== undefined && { volumeStamp }),
  };
}
