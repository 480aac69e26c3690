import { expect, test } from '@jest/globals';
import type { Member } from '@steppe/values/internal';
import { resolvingMembership } from './resolving-membership.js';

test.each([
  [3, ['discovered only this server']],
  [1, []],
])('with bootstrap_expect = %d, a server that discovers only itself reports %j', async (bootstrapExpect, errors) => {
  const pool = { join: async () => ({ joined: 1, errors: [] }), members: () => [{ status: 'alive' } as Member] };
  const resolver = { resolve: async () => ({ addresses: ['127.0.0.1'], errors: [] }) };
  expect(
    await resolvingMembership(pool, resolver, { bootstrapExpect }).join(['exec=find'], new AbortController()),
  ).toEqual({
    joined: 1,
    errors,
  });
});
