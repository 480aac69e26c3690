import { expect, test } from '@jest/globals';
import type { ByteSink } from '@steppe/http';
import { SimClock } from '@steppe/testing';
import { pacedStream } from './paced-stream.js';

async function sent(write: (sink: ByteSink, clock: SimClock, drain: () => void) => Promise<void>, isReady = true) {
  const [clock, writes] = [new SimClock(), [] as string[]];
  let drain = (): void => undefined;
  const reply = pacedStream('text/plain', (sink) => write(sink, clock, () => drain()), clock);
  if (reply.kind !== 'stream') throw new Error('not a stream');
  const sink: ByteSink = {
    write: (bytes) => writes.push(Buffer.from(bytes).toString()) > 0 && isReady,
    onDrain: (callback) => void (drain = callback),
  };
  await reply.run(sink, new AbortController());
  expect(clock.pending).toBe(0);
  return writes;
}

test('sends a lone write at once, close ones together, and the rest at the end', async () => {
  const writes = await sent(async (sink, clock) => {
    for (const text of 'abc') sink.write(Buffer.from(text));
    await clock.advance(100);
    for (const text of 'def') sink.write(Buffer.from(text));
  });
  expect(writes).toEqual(['a', 'bc', 'd', 'ef']);
});

test('holds at most 64 KiB', async () => {
  const writes = await sent(async (sink) => {
    for (let frames = 0; frames < 129; frames += 1) sink.write(Buffer.alloc(1_024));
  });
  expect(writes.map(({ length }) => length)).toEqual([1_024, 65_536, 65_536]);
});

test('passes on that the reader is slow, and that it has caught up', async () => {
  const seen: unknown[] = [];
  await sent(async (sink, _, drain) => {
    seen.push(sink.write(Buffer.from('a')));
    sink.onDrain(() => seen.push('drained'));
    seen.push('waiting');
    drain();
  }, false);
  expect(seen).toEqual([false, 'waiting', 'drained']);
});
