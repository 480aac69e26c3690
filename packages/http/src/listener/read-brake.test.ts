import { expect, test } from '@jest/globals';
import { PassThrough } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { ReadBrake } from './read-brake.js';

/** Reads from some of 200 idle connections in one turn of the event loop. */
function read(reads: number, msEach: number) {
  let nowMs = 0;
  const sockets = Array.from({ length: 200 }, () => new PassThrough().resume());
  const brake = new ReadBrake({ clock: { monotonic: () => nowMs }, idleSockets: () => sockets });
  for (let left = reads; left > 0; left -= 1) {
    brake.noteRead();
    nowMs += msEach;
  }
  return () => sockets.filter((socket) => socket.isPaused()).length;
}

test.each([
  ['many quick reads', 1_000, 0.01],
  ['a few slow reads', 30, 10],
])('keeps reading after %s', (_, reads, msEach) => {
  expect(read(reads, msEach)()).toBe(0);
});

test('stops reading in a long turn, and resumes some connections in each later one', async () => {
  const countPaused = read(150, 1);
  const counts = [countPaused()];
  while (counts.length < 5) counts.push(await setImmediate().then(countPaused));
  expect(counts).toEqual([200, 136, 72, 8, 0]);
});
