import { expect, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { RowTexts } from './cached-view.js';
import { JsonWriter } from './json-steps.js';

const COMPACT = new JsonWriter({ pretty: false });

function fixture(maxLength: number) {
  const [clock, viewed] = [new SimClock(), [] as number[]];
  const texts = new RowTexts(maxLength, clock);
  const view = texts.cached(({ n }: { n: number }) => (viewed.push(n), { n }));
  return { clock, viewed, texts, view, list: (rows: { n: number }[]) => rows.map((row) => COMPACT.item(view(row))) };
}

test('encodes a row once for each view, and its successor again', () => {
  const { viewed, texts, view, list } = fixture(1_000);
  const row = { n: 1 };
  expect(list([row, row, { n: 2 }])).toEqual(['{"n":1}', '{"n":1}', '{"n":2}']);
  expect(viewed).toEqual([1, 2]);
  expect(COMPACT.item(texts.cached(() => 'other')(row))).toBe('"other"');
  expect(new JsonWriter({ pretty: true }).item(view(row))).toBe('{\n        "n": 1\n    }');
});

test('keeps a text for each combination of flags', () => {
  const { viewed, texts } = fixture(1_000);
  const viewOf = texts.cachedByFlags(
    ({ n }: { n: number }, { twice }: { twice: boolean }) => viewed.push(n) && (twice ? 2 * n : n),
  );
  const row = { n: 3 };
  expect([false, true, false, true].map((twice) => COMPACT.item(viewOf({ twice })(row)))).toEqual(['3', '6', '3', '6']);
  expect(viewed).toHaveLength(2);
});

test('keeps the first rows of a list that does not fit, and makes room later', async () => {
  const { clock, viewed, list } = fixture(14);
  const rows = [{ n: 1 }, { n: 2 }, { n: 3 }];
  list([...rows, ...rows]);
  expect(viewed.splice(0)).toEqual([1, 2, 3, 3]);
  await clock.advance(30_000);
  list([...rows.slice(2), ...rows.slice(2)]);
  expect(viewed).toEqual([3]);
});
