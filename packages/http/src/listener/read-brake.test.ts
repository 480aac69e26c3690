import { expect, test } from '@jest/globals';
import { PassThrough } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { ReadBrake } from './read-brake.js';

/** Reads from some of 600 idle connections in one turn of the event loop. */
function read(reads: number, msEach: number) {
  let nowMs = 0;
  const sockets = Array.from({ length: 600 }, () => new PassThrough().resume());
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
  while (counts.length < 4) counts.push(await setImmediate().then(countPaused));
  expect(counts).toEqual([600, 344, 88, 0]);
});

test('does not count the time between the reads of two turns', async () => {
  let nowMs = 0;
  const sockets = Array.from({ length: 600 }, () => new PassThrough().resume());
  const brake = new ReadBrake({ clock: { monotonic: () => nowMs }, idleSockets: () => sockets });
  for (; nowMs < 150; nowMs += 1) brake.noteRead();
  await setImmediate();
  nowMs += 1_000;
  for (let left = 100; left > 0; left -= 1) brake.noteRead();
  expect(sockets[0]?.isPaused()).toBe(false);
});
