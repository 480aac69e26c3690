import { describe, expect, test } from '@jest/globals';
import { EVALUATION_WIRE } from '@steppe/domain/internal';
import { EventFilter } from '@steppe/region-client';
import { EVALUATIONS, StateSnapshot, type Commit } from '@steppe/state';
import { SimClock } from '@steppe/testing';
import { EventStream } from './event-stream.js';
import { StateEvents } from './state-events.js';

const evaluationCommit = (index: number, namespace = 'default'): Commit => {
  const evaluation = { ...EVALUATION_WIRE.empty, id: `e${index}`, jobId: 'web', namespace, status: 'pending' };
  const value = EVALUATIONS.codec.encode(evaluation);
  return { index, mutations: [{ op: 'put', table: EVALUATIONS.name, key: evaluation.id, value, createIndex: 0 }] };
};

/** An event stream on a commit log that tests can append to and truncate. */
class Fixture {
  readonly clock = new SimClock();
  readonly lines: string[] = [];
  readonly leaving = new AbortController();
  readonly commits: Commit[] = [];
  base = 0;
  isFull = false;
  drain: () => void = () => undefined;
  readable = new Set(['default', 'team']);
  readonly #listeners = new Set<(commit: Commit | undefined) => void>();
  readonly state = Object.defineProperties(
    {
      index: 0,
      commitsAfter: (index: number) =>
        index < this.base ? undefined : this.commits.filter((commit) => commit.index > index),
      onDidCommit: (listener: (commit: Commit | undefined) => void) => {
        this.#listeners.add(listener);
        return () => this.#listeners.delete(listener);
      },
    },
    { index: { get: () => this.commits.at(-1)?.index ?? this.base } },
  );

  readonly events = new StateEvents({
    snapshot: () => new StateSnapshot(0, new Map()),
    onDidCommit: () => () => undefined,
  });

  get listeners(): number {
    return this.#listeners.size;
  }

  async write(commit: Commit | undefined): Promise<void> {
    if (commit !== undefined) this.commits.push(commit);
    for (const listener of this.#listeners) listener(commit);
    await this.clock.advance(0);
  }

  run(
    topics: readonly string[] = [],
    { namespace = 'default', fromIndex = 0, reportsGap = false } = {},
  ): Promise<void> {
    const stream = new EventStream(
      { filter: new EventFilter(topics), namespace, fromIndex, reportsGap },
      { state: this.state, events: this.events, clock: this.clock, mayRead: async (name) => this.readable.has(name) },
    );
    const sink = {
      write: (bytes: Uint8Array) => {
        this.lines.push(Buffer.from(bytes).toString().trim());
        return !this.isFull;
      },
      onDrain: (callback: () => void) => {
        this.drain = callback;
      },
    };
    return stream.run(sink, { signal: this.leaving.signal });
  }

  /** Keys of the events sent; `''` for a heartbeat, except for the one with which every stream starts. */
  get told(): readonly string[] {
    const [first, ...lines] = this.lines;
    expect(first).toBe('{}');
    return lines.flatMap((line) => {
      const { Events = [{ Key: '' }] } = JSON.parse(line) as { Events?: readonly { Key: string }[] };
      return Events.map(({ Key }) => Key);
    });
  }
}

describe('an event stream', () => {
  test.each([
    [0, false],
    [3, true],
    [4, false],
    [5, false],
    [6, true],
  ])('from the index %d reports a gap: %s', async (fromIndex, hasGap) => {
    const fixture = new Fixture();
    fixture.base = 3;
    await fixture.write(evaluationCommit(4));
    const running = fixture.run([], { fromIndex, reportsGap: true });
    await fixture.clock.advance(0);
    expect(fixture.lines[1] === '{"Gap":true}').toBe(hasGap);
    fixture.leaving.abort();
    await running;
  });

  test('sends all events in memory and new ones, and heartbeats while there are none', async () => {
    const fixture = new Fixture();
    fixture.base = 3;
    fixture.commits.push(evaluationCommit(4), evaluationCommit(5));
    const running = fixture.run(['Evaluation']);
    await fixture.write(evaluationCommit(6));
    expect(fixture.told).toEqual(['e4', 'e5', 'e6']);
    await fixture.clock.advance(9_000);
    await fixture.write(evaluationCommit(7));
    await fixture.clock.advance(9_000);
    expect(fixture.told).toEqual(['e4', 'e5', 'e6', 'e7']);
    await fixture.clock.advance(11_000);
    expect(fixture.told).toEqual(['e4', 'e5', 'e6', 'e7', '']);
    fixture.leaving.abort();
    await running;
    expect(fixture.listeners).toBe(0);
  });

  test.each([
    [5, ['e5', 'e6']],
    // Older than everything in memory.
    [2, ['e4', 'e5', 'e6']],
    // Ahead of the state.
    [1_000, ['e6']],
  ])('starts at index %i, or with the closest event', async (fromIndex, told) => {
    const fixture = new Fixture();
    fixture.base = 3;
    fixture.commits.push(evaluationCommit(4), evaluationCommit(5), evaluationCommit(6), { index: 7, mutations: [] });
    const running = fixture.run(['Evaluation'], { fromIndex });
    await fixture.clock.advance(0);
    expect(fixture.told).toEqual(told);
    await fixture.write(evaluationCommit(8));
    expect(fixture.told).toEqual([...told, 'e8']);
    fixture.leaving.abort();
    await running;
  });

  test.each<[readonly string[], string, readonly string[]]>([
    [[], '*', ['e1', 'e2']],
    [['Evaluation:web'], 'default', ['e1']],
    [['Evaluation:e2'], '*', ['e2']],
    [['Evaluation:e2'], 'default', []],
    [['Job'], '*', []],
    [['*:web'], 'team', ['e2']],
  ])('with topics %j in namespace %s sends %j', async (topics, namespace, told) => {
    const fixture = new Fixture();
    const running = fixture.run(topics, { namespace });
    await fixture.write(evaluationCommit(1));
    await fixture.write(evaluationCommit(2, 'team'));
    expect(fixture.told).toEqual(told);
    fixture.leaving.abort();
    await running;
  });

  test('stops sending events of a namespace once the caller loses read access', async () => {
    const fixture = new Fixture();
    const running = fixture.run(['Evaluation'], { namespace: '*' });
    await fixture.write(evaluationCommit(1, 'team'));
    fixture.readable.delete('team');
    await fixture.write(evaluationCommit(2, 'team'));
    await fixture.write(evaluationCommit(3));
    expect(fixture.told).toEqual(['e1', 'e3']);
    fixture.leaving.abort();
    await running;
  });

  test('waits for a slow reader, and keeps the commits that the log drops meanwhile', async () => {
    const fixture = new Fixture();
    const running = fixture.run(['Evaluation']);
    fixture.isFull = true;
    await fixture.write(evaluationCommit(1));
    await fixture.write(evaluationCommit(2));
    expect(fixture.told).toEqual(['e1']);
    fixture.base = 2;
    fixture.commits.splice(0);
    fixture.isFull = false;
    fixture.drain();
    await fixture.clock.advance(0);
    expect(fixture.told).toEqual(['e1', 'e2']);
    fixture.leaving.abort();
    await running;
  });

  test('buffers one line for a stalled reader, and ends after a minute', async () => {
    const fixture = new Fixture();
    const running = fixture.run(['Evaluation']);
    fixture.isFull = true;
    const ended = expect(running).rejects.toMatchObject({ code: 'READER_STALLED' });
    for (let index = 1; index <= 100; index += 1) await fixture.write(evaluationCommit(index));
    await fixture.clock.advance(59_999);
    expect(fixture.told).toEqual(['e1']);
    expect(fixture.listeners).toBe(1);
    await fixture.clock.advance(1);
    await ended;
    expect(fixture.listeners).toBe(0);
    await fixture.clock.advance(600_000);
    expect(fixture.told).toEqual(['e1']);
  });

  test('allows a reader one minute per line, including heartbeats', async () => {
    const fixture = new Fixture();
    const running = fixture.run(['Evaluation']);
    fixture.isFull = true;
    await fixture.write(evaluationCommit(1));
    for (let round = 1; round <= 3; round += 1) {
      await fixture.clock.advance(59_000);
      fixture.drain();
      await fixture.clock.advance(0);
    }
    expect(fixture.told).toEqual(['e1', '', '', '']);
    fixture.leaving.abort();
    await running;
    expect(fixture.listeners).toBe(0);
  });

  test('ends when the state is reset', async () => {
    const fixture = new Fixture();
    const running = fixture.run();
    await fixture.write(undefined);
    await running;
    expect(fixture.listeners).toBe(0);
  });
});
