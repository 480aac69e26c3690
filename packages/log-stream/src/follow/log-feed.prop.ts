import { afterEach, expect, test } from '@jest/globals';
import { createTempDirectory, SimClock } from '@steppe/testing';
import fc from 'fast-check';
import { closeRings, createFeed, hubWith, messageOf, ringIn, type FeedSetup } from '../testing/feed-tools.js';
import type { LogRing } from '../history/log-ring.js';
import type { FeedItem } from '../hub/record-queue.js';

afterEach(closeRings);

/** This many empty reads in a row take a minute. */
const MAX_IDLE_READS = 7_500;

type Step =
  /** Logs this many records in one turn. */
  | { readonly do: 'log'; readonly count: number }
  /** Reads up to this many batches. */
  | { readonly do: 'read'; readonly count: number }
  /** The reader disconnects and resumes after the last record it received. */
  | { readonly do: 'reconnect' }
  /** The agent stops gracefully and restarts. */
  | { readonly do: 'restart' }
  /** The agent crashes and restarts. */
  | { readonly do: 'crash' }
  | { readonly do: 'wait' };

const steps = fc.array(
  fc.oneof(
    { weight: 5, arbitrary: fc.record({ do: fc.constant('log' as const), count: fc.integer({ min: 1, max: 40 }) }) },
    { weight: 4, arbitrary: fc.record({ do: fc.constant('read' as const), count: fc.integer({ min: 1, max: 6 }) }) },
    { weight: 2, arbitrary: fc.constant<Step>({ do: 'reconnect' }) },
    { weight: 1, arbitrary: fc.constantFrom<Step>({ do: 'restart' }, { do: 'crash' }, { do: 'wait' }) },
  ),
  { maxLength: 30 },
);

/** Causes a gap whatever the seed: the crash loses records that are not written yet. */
const LOSES_RECORDS: Step[] = [{ do: 'log', count: 40 }, { do: 'crash' }];

/** A reader that reads, stalls, disconnects and resumes by number across restarts of the agent. */
class Reader {
  readonly items: FeedItem[] = [];
  readonly #wanted: 'all' | 'even';
  next: number;
  #leave = new AbortController();
  #batches: AsyncIterator<readonly FeedItem[]>;
  #pending: Promise<IteratorResult<readonly FeedItem[]>> | undefined;

  constructor(setup: FeedSetup, wanted: 'all' | 'even') {
    this.#wanted = wanted;
    this.next = setup.hub.nextSequence;
    this.#batches = this.#open(setup);
  }

  #open(setup: FeedSetup): AsyncIterator<readonly FeedItem[]> {
    const feed = createFeed(setup, {
      start: { kind: 'sequence', sequence: this.next },
      maxRecords: 16,
      ...(this.#wanted === 'even' ? { fields: [['even', 'true']] } : {}),
    });
    return feed.read({ signal: this.#leave.signal })[Symbol.asyncIterator]();
  }

  /** @returns whether there was anything to read */
  async read(): Promise<boolean> {
    this.#pending ??= this.#batches.next();
    const idle = new Promise<undefined>((resolve) => setTimeout(() => resolve(undefined), 8));
    const next = await Promise.race([this.#pending, idle]);
    if (next === undefined || next.done === true) return false;
    this.#pending = undefined;
    for (const item of next.value) {
      this.items.push(item);
      this.next = (item.kind === 'gap' ? item.to : item.sequence) + 1;
    }
    return true;
  }

  async leave(): Promise<void> {
    this.#leave.abort();
    // Items in transit are lost.
    await this.#pending;
    await this.#batches.return?.();
    this.#pending = undefined;
  }

  resume(setup: FeedSetup): void {
    this.#leave = new AbortController();
    this.#batches = this.#open(setup);
  }
}

/** Checks that every number arrives once and in order or is part of a gap, and that gaps contain no delivered line. */
function check(items: readonly FeedItem[], logged: ReadonlyMap<number, string>, first: number): void {
  let next = first;
  const covered = new Set<number>();
  for (const item of items) {
    const from = item.kind === 'gap' ? item.from : item.sequence;
    expect(from).toBeGreaterThanOrEqual(next);
    next = (item.kind === 'gap' ? item.to : item.sequence) + 1;
    if (item.kind === 'line') {
      expect(messageOf(item.line)).toBe(logged.get(item.sequence));
      covered.add(item.sequence);
    } else
      for (const sequence of logged.keys()) if (sequence >= item.from && sequence <= item.to) covered.add(sequence);
  }
  expect([...logged.keys()].filter((sequence) => !covered.has(sequence))).toEqual([]);
}

test.each([
  ['with a ring', true, 'all'],
  ['with a ring, filtered', true, 'even'],
  ['without one', false, 'all'],
] as const)(
  '%s: delivers every record once and in order or reports it as a gap, however readers stall, disconnect and resume',
  async (_, withRing, wanted) => {
    let gaps = 0;
    await fc.assert(
      fc.asyncProperty(steps, async (script) => {
        const directory = createTempDirectory();
        const clock = new SimClock();
        const rings: LogRing[] = [];
        const begin = (): FeedSetup => {
          const history = withRing ? ringIn(directory, clock) : undefined;
          if (history !== undefined) rings.push(history);
          return { clock, history, hub: hubWith(clock, history) };
        };
        let setup = begin();
        const logged = new Map<number, string>();
        const first = setup.hub.nextSequence;
        const reader = new Reader(setup, wanted);
        let n = 0;
        const log = (): void => {
          n += 1;
          const even = n % 2 === 0;
          if (even || wanted === 'all') logged.set(setup.hub.nextSequence, `${n}: even=${even}`);
          setup.hub.logger('').info(`${n}`, { even });
        };
        for (const step of script) {
          if (step.do === 'log') for (let i = 0; i < step.count; i += 1) log();
          else if (step.do === 'read') for (let i = 0; i < step.count && (await reader.read()); i += 1);
          else if (step.do === 'wait') await clock.advance(200);
          else {
            await reader.leave();
            if (step.do === 'restart') await rings.at(-1)?.close();
            if (step.do !== 'reconnect') {
              await clock.advance(5);
              setup = begin();
              // Without a new record, no reader would learn that the numbers in between are lost.
              log();
            }
            reader.resume(setup);
          }
        }
        // One more matching record: once it arrives, everything has arrived.
        if (n % 2 === 0) log();
        log();
        for (let idle = 0; reader.next < setup.hub.nextSequence; ) {
          if (await reader.read()) continue;
          idle += 1;
          // Time passed during a read of the ring, so it paused to yield to other work.
          await clock.advance(0);
          // Better to get a script that can be replayed than a test that times out.
          if (idle > MAX_IDLE_READS) throw new Error(`${reader.next} never comes, up to ${setup.hub.nextSequence}`);
        }
        await reader.leave();
        check(reader.items, logged, first);
        gaps += reader.items.filter(({ kind }) => kind === 'gap').length;
        for (const ring of rings) await ring.close();
      }),
      { numRuns: 25, examples: [[LOSES_RECORDS]] },
    );
    // Makes sure that the scripts cause gaps.
    expect(gaps).toBeGreaterThan(0);
  },
);
