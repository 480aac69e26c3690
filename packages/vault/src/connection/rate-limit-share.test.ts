import { beforeEach, expect, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { RateLimitShare } from './rate-limit-share.js';
import { VaultRefusal, type VaultRequest } from './vault-api.js';

const BUSY = { token: 'busy' };
const LOGIN = { lane: 'token' } as const;
let clock: SimClock;
let share: RateLimitShare;
beforeEach(() => {
  clock = new SimClock();
  share = new RateLimitShare(clock);
});

/** @returns how many of the requests have reached Vault */
async function send(request: Partial<VaultRequest>, status: 200 | 429, times = 1): Promise<number> {
  let reached = 0;
  const respond = async (): Promise<void> => {
    reached += 1;
    if (status === 429) throw new VaultRefusal(429, 'request path "kv/a": rate limit quota exceeded');
  };
  for (let n = 0; n < times; n += 1) {
    await share.run({ method: 'GET', path: 'kv/a', ...request }, respond).catch(() => undefined);
  }
  return reached;
}

test.each<Partial<VaultRequest>>([LOGIN, { ...BUSY, lane: 'token' }, { ...BUSY, lane: 'lease' }, { token: 'other' }])(
  'a busy task is held back until the refused request %j has succeeded',
  async (request) => {
    expect(await send(BUSY, 429, 50)).toBe(50);
    await send(request, 429);
    expect([await send(BUSY, 200), await send(request, 200), await send(BUSY, 200)]).toEqual([0, 1, 1]);
  },
);

test('a limit on logins alone holds back no reads', async () => {
  await send(LOGIN, 429);
  expect(await send(BUSY, 200, 50)).toBe(50);
});

test('a request that is not retried loses its place', async () => {
  await send(BUSY, 429, 50);
  await send(LOGIN, 429);
  await clock.advance(20_000);
  expect(await send(BUSY, 200)).toBe(1);
});

test('a request that is always refused does not hold back a task for ever', async () => {
  await send(BUSY, 429, 50);
  await clock.advance(120_000);
  await send(LOGIN, 429);
  expect(await send(BUSY, 200, 50)).toBe(50);
});
