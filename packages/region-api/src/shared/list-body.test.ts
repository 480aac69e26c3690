import { describe, expect, test } from '@jest/globals';
import { runSync, type Steps } from '@steppe/runtime/internal';
import { SeededRandom, SimClock } from '@steppe/testing';
import { encodeJson } from '@steppe/values';
import { EncodedLists } from './encoded-lists.js';
import { arrayField } from './json-steps.js';
import { encodeList, ListChunks, type EncodedList } from './list-body.js';
import { ListReader } from './list-reader.js';
import { oldestFirst, shownAs, type Listing } from './listing.js';

const numbers = (length: number): readonly number[] => Array.from({ length }, (_, n) => n);
const COMPACT = { pretty: false };

async function readText(body: EncodedList['body']): Promise<string> {
  if (body instanceof Uint8Array) return Buffer.from(body).toString();
  const chunks: Uint8Array[] = [];
  for await (const chunk of new ListReader(body, {})) chunks.push(chunk);
  return Buffer.concat(chunks).toString();
}

/** A list of 20 MB that counts the items that it builds. */
class LargeList {
  built = 0;

  steps(): Steps<Listing> {
    return shownAs({ rows: numbers(200) }, () => {
      this.built += 1;
      return 'x'.repeat(100_000);
    });
  }

  reader(options: { readonly signal?: AbortSignal }, clock = new SimClock()): AsyncGenerator<Uint8Array> {
    return new ListReader(new ListChunks(runSync(this.steps()), COMPACT), options, clock)[Symbol.asyncIterator]();
  }
}

test.each([false, true])(
  'a list has the same bytes whole, in chunks and from encodeJson; pretty: %s',
  async (pretty) => {
    const random = new SeededRandom(3);
    const pick = <T>(from: readonly T[]): T => from[Math.floor(random.next() * from.length)] as T;
    const values = [null, 1n, '', '\u20ac\n"', [], {}, { b: [{ c: 1 }, []], a: undefined }, 'x'.repeat(3_000)];
    for (let round = 0; round < 30; round += 1) {
      const rows = numbers(pick([0, 1, 2, 12])).map(() => ({
        Z: pick(values),
        Long: numbers(pick([1, 64, 65, 66, 200])).map(() => pick(values)),
        Absent: undefined,
        B: pick(values),
      }));
      const list = () => shownAs({ rows }, (row) => ({ ...row, Long: arrayField(row.Long, (value) => value) }));
      const expected = encodeJson(rows, { pretty });
      expect((await readText(runSync(encodeList(list(), { pretty })).body)) === expected).toBe(true);
      if (rows.length > 0)
        expect((await readText(new ListChunks(runSync(list()), { pretty }))) === expected).toBe(true);
    }
  },
);

test('rows are ordered by creation as by a stable sort', () => {
  const random = new SeededRandom(5);
  const rows = numbers(500).map((modifyIndex) => ({ createIndex: Math.floor(random.next() * 120), modifyIndex }));
  expect(runSync(oldestFirst(rows)).rows).toEqual(rows.toSorted((a, b) => a.createIndex - b.createIndex));
});

describe('a large list', () => {
  test('is encoded once for simultaneous requests', async () => {
    const [lists, list] = [new EncodedLists(), new LargeList()];
    // Uses up the current slice, as the first of many requests would.
    function* slowly(): Steps<Listing> {
      while (requests.length < 5) yield;
      return yield* list.steps();
    }
    const requests: Promise<EncodedList>[] = [];
    for (const _ of numbers(5))
      requests.push(Promise.resolve(lists.encoded({ query: [], version: 1, ...COMPACT }, slowly)));
    const bodies = (await Promise.all(requests)).map(({ body }) => body as ListChunks);
    const readers = bodies.map((body) => new ListReader(body, {})[Symbol.asyncIterator]());
    for (let isDone = false; !isDone; ) {
      const chunks = await Promise.all(readers.map((reader) => reader.next()));
      expect(new Set(chunks.map(({ value }): unknown => value)).size).toBe(1);
      isDone = chunks.some(({ done }) => done === true);
    }
    expect(list.built).toBe(200);
  });

  test('is encoded no further than it is read, and not after its caller has gone', async () => {
    const [list, caller] = [new LargeList(), new AbortController()];
    expect(runSync(encodeList(new LargeList().steps(), COMPACT)).body).toBeInstanceOf(ListChunks);
    const chunks = list.reader({ signal: caller.signal });
    await chunks.next();
    caller.abort(new Error('gone'));
    await expect(chunks.next()).rejects.toThrow('gone');
    expect(list.built).toBe(2);
  });

  test('is given up if its reader accepts nothing for a minute', async () => {
    const clock = new SimClock();
    const chunks = new LargeList().reader({}, clock);
    for (const ms of [59_000, 59_000, 60_000]) {
      await chunks.next();
      await clock.advance(ms);
    }
    await expect(chunks.next()).rejects.toMatchObject({ code: 'READER_STALLED' });
  });

  test.each([
    ['stalls', [60_000], 'read nothing for 60 seconds'],
    ['takes ten minutes', [...numbers(10).map(() => 59_000), 10_000], 'within 10 minutes'],
  ])('expires without a further read if its reader %s', async (_, pauses, message) => {
    const clock = new SimClock();
    const rows = runSync(shownAs({ rows: numbers(20_000) }, () => 'x'.repeat(1_000)));
    const reader = new ListReader(new ListChunks(rows, COMPACT), {}, clock);
    const chunks = reader[Symbol.asyncIterator]();
    for (const ms of pauses) {
      await chunks.next();
      expect(reader.expired.aborted).toBe(false);
      await clock.advance(ms);
    }
    expect(reader.expired.aborted).toBe(true);
    await expect(chunks.next()).rejects.toThrow(message);
  });
});

test('a list whose first caller has gone is read again for the next one', async () => {
  const lists = new EncodedLists();
  const identity = { query: [], version: 1, ...COMPACT };
  function* endless(): Steps<Listing> {
    for (;;) yield;
  }
  await expect(lists.encoded(identity, endless, { signal: AbortSignal.abort(new Error('gone')) })).rejects.toThrow(
    'gone',
  );
  const { body } = await lists.encoded(identity, () => shownAs({ rows: [1] }, (row) => row));
  expect(await readText(body)).toBe('[1]');
});
