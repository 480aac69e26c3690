import { describe, expect, jest, test } from '@jest/globals';
import { EventFilter } from '@steppe/region-client';
import { SharedSlicer } from '@steppe/runtime/internal';
import type { Commit } from '@steppe/state';
import { eventually, SeededRandom, SimClock } from '@steppe/testing';
import { encodeJson } from '@steppe/values';
import { EventFeed } from './event-feed.js';
import { FeedStream } from './event-stream.js';
import { lazyEvent } from './lazy-event.js';
import type { StateEvent } from './state-event.js';

/** A commit log that can replay only its last two commits. */
class ShortLog {
  readonly commits: Commit[] = [];
  readonly listeners = new Set<(commit: Commit | undefined) => void>();

  get index(): number {
    return this.commits.length;
  }

  commitsAfter(index: number): readonly Commit[] | undefined {
    return index < this.index - 2 ? undefined : this.commits.slice(index);
  }

  onDidCommit(listener: (commit: Commit | undefined) => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  write(keys: readonly string[], value = 'x'): void {
    const mutations = keys.map((key) => ({ op: 'put', table: 'jobs', key, value, createIndex: 0 }) as const);
    const commit = { index: this.index + 1, mutations };
    this.commits.push(commit);
    for (const listener of this.listeners) listener(commit);
  }
}

/** The receiving end of a stream, which can apply backpressure. */
class Sink {
  readonly chunks: Uint8Array[] = [];
  #isBlocked = false;
  #resume: (() => void) | undefined;

  write(chunk: Uint8Array): boolean {
    this.chunks.push(chunk);
    return !this.#isBlocked;
  }

  onDrain(resume: () => void): void {
    this.#resume = resume;
  }

  block(): void {
    this.#isBlocked = true;
  }

  drain(): void {
    this.#isBlocked = false;
    this.#resume?.();
  }

  /** Everything after the opening chunk. */
  text(): string {
    return Buffer.concat(this.chunks.slice(1)).toString();
  }
}

interface Reader extends Sink {
  /** The namespaces that the reader may see. */
  readonly readable: Set<string>;
  readonly running: Promise<void>;
}

/** Streams on one feed. Each mutation `<namespace>/<key>` of the log is an event. */
class Fixture {
  readonly clock = new SimClock();
  readonly leaving = new AbortController();
  readonly log = new ShortLog();
  /** The number of payloads that have been built. */
  payloads = 0;
  onPayload: () => void = () => undefined;
  readonly #feed: EventFeed;
  /** Encoding an event takes a millisecond. */
  readonly #slicer = new SharedSlicer({ monotonic: () => this.payloads });

  constructor(limits = { backlogBytes: 1e9, encodedBytes: 1e9 }) {
    this.#feed = new EventFeed({ state: this.log, events: { of: (commit) => this.eventsOf(commit) } }, limits);
  }

  eventsOf({ index, mutations }: Commit): readonly StateEvent<string>[] {
    return mutations.map((mutation) => {
      const [Namespace = '', Key = ''] = mutation.key.split('/');
      return lazyEvent({ Topic: 'Job', Type: 'Changed', Key, Namespace, FilterKeys: null, Index: index }, () => {
        this.payloads += 1;
        this.onPayload();
        return { Text: mutation.op === 'put' ? mutation.value : '' };
      });
    });
  }

  read(topics: readonly string[] = [], namespaces: readonly string[] = ['a', 'b']): Reader {
    const sink = new Sink();
    const readable = new Set(namespaces);
    const mayRead = async (name: string): Promise<boolean> => readable.has(name);
    const stream = new FeedStream(
      { filter: new EventFilter(topics), namespace: '*', fromIndex: 0 },
      { state: this.log, feed: this.#feed, slicer: this.#slicer, clock: this.clock, mayRead },
    );
    return Object.assign(sink, { readable, running: stream.run(sink, { signal: this.leaving.signal }) });
  }
}

const hasLines = (reader: Reader, count: number): Promise<unknown> =>
  eventually(() => expect(reader.text().split('\n').length - 1).toBe(count));

describe('streams on one feed', () => {
  test('search for the beginning of the log only when it has moved', async () => {
    const fixture = new Fixture();
    for (let n = 0; n < 1_000; n += 1) fixture.log.write([`a/${n}`]);
    const first = fixture.read();
    const reads = jest.spyOn(fixture.log, 'commitsAfter');
    const second = fixture.read();
    expect(reads).toHaveBeenCalledTimes(2);
    fixture.log.write(['a/last']);
    const third = fixture.read();
    await hasLines(second, 3);
    await eventually(() => expect(third.text()).toContain('last'));
    await hasLines(third, 2);
    fixture.leaving.abort();
    await Promise.all([first, second, third].map(({ running }) => running));
  });

  test('encode only the events that are read, once, and share the bytes of equal lines', async () => {
    const fixture = new Fixture();
    const readers = Array.from({ length: 20 }, (_, n) => fixture.read([], n % 2 === 0 ? ['a', 'b'] : ['a']));
    fixture.log.write(['a/1', 'b/2', 'c/3', 'a/4']);
    for (const reader of readers) await hasLines(reader, 1);
    expect(fixture.payloads).toBe(3);
    expect(new Set(readers.map(({ chunks }) => chunks[1])).size).toBe(2);
    fixture.leaving.abort();
    await Promise.all(readers.map(({ running }) => running));
    expect(fixture.log.listeners.size).toBe(0);
  });

  test.each([1e9, 1])('send what each would send by itself, with a cache of %i bytes', async (encodedBytes) => {
    const random = new SeededRandom(encodedBytes);
    const pick = <T>(from: readonly T[]): T => from[Math.floor(random.next() * from.length)] as T;
    const fixture = new Fixture({ backlogBytes: 1e9, encodedBytes });
    const views = Array.from({ length: 8 }, () => {
      const topics = pick([[], ['Job:1'], ['*:2', 'Job:3'], ['Node']]);
      return { filter: new EventFilter(topics), reader: fixture.read(topics, pick([['a'], ['b'], ['a', 'b']])) };
    });
    for (let step = 0; step < 40; step += 1) {
      const keys = Array.from({ length: pick([0, 1, 9]) }, () => `${pick(['a', 'b', ''])}/${pick([1, 2, 3])}`);
      fixture.log.write(keys, '\u20ac"'.repeat(pick([1, 1, 15_000])));
      pick(views).reader[pick(['block', 'drain'] as const)]();
      if (random.next() < 0.5) await fixture.clock.advance(0);
    }
    for (const { filter, reader } of views) {
      reader.drain();
      const lines = fixture.log.commits.flatMap((commit) => {
        const Events = fixture
          .eventsOf(commit)
          .filter(
            (event) => filter.matches(event, '*') && (event.Namespace === '' || reader.readable.has(event.Namespace)),
          );
        return Events.length === 0 ? [] : `${encodeJson({ Events, Index: commit.index })}\n`;
      });
      await hasLines(reader, lines.length);
      expect(reader.text() === lines.join('')).toBe(true);
    }
    fixture.leaving.abort();
  });

  test('apply a permission that is lost while a line is being encoded', async () => {
    const fixture = new Fixture();
    const reader = fixture.read();
    fixture.onPayload = () => fixture.payloads === 30 && reader.readable.delete('b');
    fixture.log.write(Array.from({ length: 40 }, (_, n) => `${n === 0 ? 'a' : 'b'}/${n}`));
    await hasLines(reader, 1);
    expect(JSON.parse(reader.text())).toMatchObject({ Events: [{ Key: '0' }] });
    fixture.leaving.abort();
  });

  test('end with a whole line', async () => {
    const fixture = new Fixture();
    const reader = fixture.read();
    reader.block();
    fixture.log.write(['a/1', 'a/2', 'a/3'], 'x'.repeat(200_000));
    await eventually(() => expect(reader.chunks).toHaveLength(2));
    fixture.leaving.abort();
    await reader.running;
    expect(JSON.parse(reader.text())).toMatchObject({ Index: 1 });
  });

  test('outlast the log, but lose a reader that is further behind than the backlog', async () => {
    const fixture = new Fixture({ backlogBytes: 20_000, encodedBytes: 1e9 });
    const [slow, other] = [fixture.read(), fixture.read()];
    slow.block();
    for (let burst = 1; burst <= 4; burst += 1) {
      for (let count = 0; count < 10; count += 1) fixture.log.write(['a/1'], 'x'.repeat(1_000));
      await hasLines(other, burst * 10);
    }
    slow.drain();
    await slow.running;
    await hasLines(slow, 1);
    fixture.leaving.abort();
  });
});
