import { expect, test } from '@jest/globals';
import { FairQuota, type QuotaLimits, type QuotaShare } from './fair-quota.js';

/** The first letter of a share's name is its owner. */
function setUp(limits: QuotaLimits): { evicted: string[]; take: (name: string, amount: number) => QuotaShare } {
  const quota = new FairQuota(limits);
  const evicted: string[] = [];
  const take = (name: string, amount: number): QuotaShare => {
    const share = quota.open(name.charAt(0), (limit) => evicted.push(`${name} at ${limit}`));
    share.resize(amount);
    return share;
  };
  return { evicted, take };
}

test('an owner at its limit loses the share that has been idle longest', () => {
  const { evicted, take } = setUp({ total: 10, perOwner: 2 });
  take('b1', 1);
  const first = take('a1', 1);
  take('a2', 1);
  first.resize(1);
  take('a3', 1);
  expect(evicted).toEqual(['a2 at 2']);
});

test('at the total, the owner that holds the most loses its largest share', () => {
  const { evicted, take } = setUp({ total: 100 });
  take('b1', 40);
  take('a1', 20);
  take('a2', 35);
  take('c1', 10);
  expect(evicted).toEqual(['a2 at 100']);
});

test('released and evicted shares hold nothing, and cannot grow again', () => {
  const { evicted, take } = setUp({ total: 10 });
  const released = take('a1', 10);
  released.release();
  released.resize(5);
  take('a2', 11).resize(5);
  take('b1', 10);
  expect(evicted).toEqual(['a2 at 10']);
});
