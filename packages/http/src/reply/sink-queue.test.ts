import { describe, expect, test } from '@jest/globals';
import type { ByteSink } from './reply.js';
import { SinkQueue } from './sink-queue.js';

const NEVER = new AbortController().signal;
const text = (chunk: Uint8Array): string => Buffer.from(chunk).toString();

/** Collects all chunks that a writer produces. */
async function taken(run: (sink: ByteSink) => Promise<void>): Promise<readonly string[]> {
  const chunks: string[] = [];
  for await (const chunk of new SinkQueue().read(run, NEVER)) chunks.push(text(chunk));
  return chunks;
}

async function microtasks(count: number): Promise<void> {
  for (let i = 0; i < count; i += 1) await Promise.resolve();
}

describe('SinkQueue', () => {
  // Covers every moment at which a chunk can arrive while the reader waits.
  test.each(Array.from({ length: 12 }, (_, pause) => [pause]))(
    'delivers a chunk that arrives %i microtasks after the previous one',
    async (pause) => {
      let take: () => void = () => undefined;
      const chunks: string[] = [];
      const reader = new SinkQueue().read(async (sink) => {
        for (const each of ['a', 'b', 'c', 'd']) {
          const isTaken = new Promise<void>((resolve) => (take = resolve));
          await microtasks(pause);
          sink.write(Buffer.from(each));
          await isTaken;
        }
      }, NEVER);
      for await (const chunk of reader) {
        chunks.push(text(chunk));
        take();
      }
      expect(chunks).toEqual(['a', 'b', 'c', 'd']);
    },
  );

  test('an error of the writer follows its last chunk', async () => {
    const chunks = await taken(async (sink) => {
      sink.write(Buffer.from('begun'));
      throw new Error('the file is gone');
    });
    expect(chunks).toEqual(['begun', 'the file is gone']);
  });

  test('a writer has to wait at 64 KiB until the chunks are read', async () => {
    const told: (boolean | string)[] = [];
    const queue = new SinkQueue();
    const reader = queue.read(async (sink) => {
      told.push(sink.write(Buffer.alloc(1_024)), sink.write(Buffer.alloc(64 * 1_024)));
      await new Promise<void>((resolve) => sink.onDrain(resolve));
      told.push('drained', sink.write(Buffer.from('more')));
    }, NEVER);
    expect(told).toEqual([true, false]);
    const sizes: number[] = [];
    for await (const chunk of reader) sizes.push(chunk.length);
    expect([told, sizes]).toEqual([
      [true, false, 'drained', true],
      [1_024, 65_536, 4],
    ]);
  });

  test('ends the writer when the reader stops', async () => {
    let reason: unknown;
    const reader = new SinkQueue().read(
      (sink, { signal }) =>
        new Promise((resolve) => {
          sink.write(Buffer.from('first'));
          signal.addEventListener('abort', () => {
            reason = signal.reason;
            resolve();
          });
        }),
      NEVER,
    );
    for await (const chunk of reader) {
      expect(text(chunk)).toBe('first');
      break;
    }
    expect(reason).toEqual(new Error('the caller disconnected'));
  });
});
