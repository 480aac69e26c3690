import { expect, jest, test } from '@jest/globals';
import { JOB_WIRE } from '@steppe/domain';
import { ALLOCATION_WIRE } from '@steppe/domain/internal';
import { encodeAllocations } from './encode-allocations.js';

test('a job is encoded once for all nodes, and the replies read as plain JSON does', () => {
  const toJSON = jest.fn(() => ({ id: 'w"eb' }));
  const job = Object.freeze({ ...JOB_WIRE.empty, toJSON });
  const assigned = (id: string) => ({
    allocation: { ...ALLOCATION_WIRE.empty, id, jobModifyIndex: 1 },
    job,
    identities: [],
  });
  const replies = [{}, { changed: [] }, { changed: [assigned('a')] }, { changed: ['b', 'c'].map(assigned) }].map(
    (each) => ({ index: 2, allocs: { a: 2 }, ...each }),
  );
  const texts = replies.map(encodeAllocations);
  expect(toJSON).toHaveBeenCalledTimes(1);
  expect(JSON.parse(`[${texts.join()}]`)).toEqual(JSON.parse(JSON.stringify(replies)));
});
