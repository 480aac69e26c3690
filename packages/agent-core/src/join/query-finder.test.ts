import { expect, test } from '@jest/globals';
import { SeededRandom, SimClock } from '@steppe/testing';
import { QueryFinder } from './query-finder.js';

test('backs off during an outage, keeps the last addresses, and is quick again in the next one', async () => {
  const clock = new SimClock();
  let lookups = 0;
  const resolver = { resolve: async () => ({ addresses: (lookups += 1) === 1 ? ['a'] : [], errors: [] }) };
  const finder = new QueryFinder(['exec=find'], { resolver, clock, random: new SeededRandom(1) });
  const countLookups = async (searches: number): Promise<number> => {
    const before = lookups;
    for (let n = 0; n < searches; n += 1) {
      expect((await finder.find(new AbortController()).next()).value).toEqual(['a']);
      await clock.advance(5_000);
    }
    return lookups - before;
  };
  await countLookups(24);
  const inTenMinutes = await countLookups(120);
  expect(inTenMinutes).toBeGreaterThanOrEqual(10);
  expect(inTenMinutes).toBeLessThanOrEqual(20);
  await clock.advance(600_000);
  expect(await countLookups(3)).toBe(3);
});
