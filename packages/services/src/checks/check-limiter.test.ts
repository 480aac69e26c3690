import { expect, test } from '@jest/globals';
import type { CurrentAllocation } from '@steppe/client';
import { eventually, SimClock } from '@steppe/testing';
import { setMaxListeners } from 'node:events';
import { CheckLimiter } from './check-limiter.js';

test.each([
  ['http', 256],
  ['script', 32],
])('the %s checks of a job run at most %i times a second, and do not delay other jobs', async (type, limit) => {
  const clock = new SimClock();
  const limiter = new CheckLimiter(clock);
  const { signal } = new AbortController();
  setMaxListeners(0, signal);
  const runs = { busy: 0, other: 0 };
  const run = (id: keyof typeof runs, allocId: string): void => {
    const current = { job: { namespace: 'default', id, parentId: '' } } as CurrentAllocation;
    const allocation = { id: allocId, current: () => current };
    void limiter.run({ allocation, check: { type }, signal }, async () => (runs[id] += 1));
  };
  for (let n = 0; n < limit + 10; n += 1) run('busy', `alloc-${n}`);
  run('other', 'alloc');
  await eventually(() => expect(runs).toEqual({ busy: limit, other: 1 }));
  await clock.advance(1_000);
  await eventually(() => expect(runs.busy).toBe(limit + 10));
});
