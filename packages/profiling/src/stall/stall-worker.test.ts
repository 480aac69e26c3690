import { expect, test } from '@jest/globals';
import { EventEmitter } from 'node:events';
import { runInNewContext } from 'node:vm';
import { STALL_WORKER } from './stall-worker.js';

const nanoseconds = (ms: number): bigint => BigInt(ms) * 1_000_000n;

/** Starts the watching thread's program at time 0. The test decides in which order both threads continue. */
function startWatching() {
  let nowMs = 0;
  let timer: () => void;
  let answer: { frozenMs: number };
  const beats = new BigInt64Array(new SharedArrayBuffer(8));
  const parentPort = Object.assign(new EventEmitter(), { postMessage: (message: typeof answer) => (answer = message) });
  runInNewContext(STALL_WORKER, {
    require: () => ({ parentPort, workerData: { beats, thresholdMs: 1_000, stuckMs: 3_000 } }),
    process: { hrtime: { bigint: () => nanoseconds(nowMs) } },
    setTimeout: (callback: () => void) => (timer = callback),
  });
  return {
    beatAt: (ms: number) => Atomics.store(beats, 0, nanoseconds((nowMs = ms))),
    wakeAt(ms: number) {
      nowMs = ms;
      timer();
    },
    frozenSince(beatMs: number) {
      parentPort.emit('message', nanoseconds(beatMs));
      return answer.frozenMs;
    },
  };
}

// The watching thread's timer is due after 750 ms, and it has never seen the beat at 100 ms.
test.each([0, 100])('a freeze after the beat at %i ms counts, although the parent continues first', (beatMs) => {
  const watcher = startWatching();
  watcher.beatAt(beatMs);
  watcher.beatAt(3_000);
  expect(watcher.frozenSince(beatMs)).toBe(2_250);
  watcher.wakeAt(3_000);
  expect(watcher.frozenSince(beatMs)).toBe(2_250);
});

test('a freeze counts once if the watching thread continues first', () => {
  const watcher = startWatching();
  watcher.wakeAt(3_000);
  watcher.beatAt(3_010);
  watcher.wakeAt(3_050);
  expect(watcher.frozenSince(0)).toBe(2_250);
});

test('a freeze does not excuse the stall that follows it', () => {
  const watcher = startWatching();
  watcher.beatAt(3_000);
  watcher.wakeAt(3_000);
  expect(watcher.frozenSince(3_000)).toBe(0);
});
