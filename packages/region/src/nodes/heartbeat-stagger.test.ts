import { expect, test } from '@jest/globals';
import { HeartbeatStagger } from './heartbeat-stagger.js';

test('a single node becomes ready at once, and a fleet that returns is spread over up to ten seconds', () => {
  const stagger = new HeartbeatStagger({ maxHeartbeatsPerSecond: 50 });
  expect(stagger.record(0)).toBe(20);
  const delays = Array.from({ length: 999 }, (_, n) => stagger.record(n));
  expect(delays[98]).toBe(2_000);
  expect(delays.at(-1)).toBe(10_000);
  expect(stagger.record(30_000)).toBe(20);
});
