import { expect, test } from '@jest/globals';
import { EventLoopQueue } from './event-loop-queue.js';

const nextRound = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

test('lets one piece of work run in each round, in order, and the next one at once when nothing waits', async () => {
  const queue = new EventLoopQueue();
  const ran: { readonly name: string; readonly round: number }[] = [];
  let round = 0;
  expect(queue.next()).toBeUndefined();
  for (const name of ['a', 'b', 'c']) void queue.next()?.then(() => ran.push({ name, round }));
  while (ran.length < 3) {
    await nextRound();
    round += 1;
  }
  expect(ran.map(({ name }) => name).join('')).toBe('abc');
  expect(new Set(ran.map((each) => each.round)).size).toBe(3);
  await nextRound();
  await nextRound();
  expect(queue.next()).toBeUndefined();
});
