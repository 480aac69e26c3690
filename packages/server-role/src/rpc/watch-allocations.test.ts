import { expect, test } from '@jest/globals';
import type { AllocationsQuery } from '@steppe/domain';
import { SimClock } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { watchAllocations } from './watch-allocations.js';

/** Watches a server that takes 400 ms for each reply. @returns the queries that it got */
async function recordQueries(indexes: number[], abort = new AbortController(), onReply = () => {}) {
  const clock = new SimClock();
  const queries: unknown[] = [];
  const poll = async (_node: unknown, { minIndex, count, maxWaitMs }: AllocationsQuery) => {
    queries.push([minIndex, count, maxWaitMs]);
    await clock.advance(400);
    return { index: indexes.shift() ?? 0, allocs: { a: 1, b: 1 } };
  };
  const first = { minIndex: 1, count: 0, maxWaitMs: 1_000, signal: abort.signal };
  const replies = watchAllocations({ id: 'n', secret: new Secret('s') }, first, { allocations: { poll }, clock });
  for await (const _reply of replies) onReply();
  return queries;
}

test('each poll continues from the previous reply, until the wait time has passed', async () => {
  expect(await recordQueries([2, 3, 4, 5])).toEqual([
    [1, 0, 1_000],
    [2, 2, 600],
    [3, 2, 200],
  ]);
});

test('a reply without a newer index is the last', async () => {
  expect(await recordQueries([1, 2])).toHaveLength(1);
});

test('nothing is polled for a node that has gone', async () => {
  const abort = new AbortController();
  expect(await recordQueries([2, 3], abort, () => abort.abort())).toHaveLength(1);
});
