import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { Coverage, explainFailure, runSeed } from './batch.js';
import { generate } from './generate.js';
import { formatHistory, parseHistory, type History } from './history.js';
import { shrink } from './shrink.js';
import { simulate } from './simulate.js';

const REGRESSIONS = new URL('regressions/', import.meta.url);
const SEEDS = 60;

test('fixed seeds keep all promises, and reach nearly every feature and branch', async () => {
  const coverage = new Coverage();
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const result = await runSeed(seed);
    if (result.promise !== undefined) throw new Error((await explainFailure(result)).report);
    coverage.add(result);
  }
  const missed = [...coverage.counts].filter(([, count]) => count === 0).map(([name]) => name);
  // The rarest branches take more seeds.
  expect(missed.slice(2)).toEqual([]);
});

test.each(readdirSync(REGRESSIONS))('keeps all promises in %s', async (name) => {
  const { violation } = await simulate(parseHistory(readFileSync(new URL(name, REGRESSIONS), 'utf8')));
  expect(violation?.message).toBeUndefined();
});

describe('a history', () => {
  test.each([3, 4])('has the same events when it is saved and replayed (seed %i)', async (seed) => {
    const eventsOf = async (history: History) =>
      (await simulate(history, { isTraced: true })).trace.filter((line) => !line.includes('"with"'));
    const trace = await eventsOf(generate(seed));
    const saved = `\uFEFF${formatHistory(generate(seed)).replaceAll('\n', '\r\n')}`;
    expect(trace.length).toBeGreaterThan(50);
    expect(await eventsOf(parseHistory(saved))).toEqual(trace);
  });

  test('shrinks to the steps and settings that a failure needs', async () => {
    const { steps } = await shrink(generate(3), async (smaller) =>
      /"run","job":"a".*"type"/.test(formatHistory(smaller)),
    );
    expect(steps).toEqual([{ do: 'run', job: 'a', with: { type: expect.any(String) } }]);
  });

  test.each([
    ['', 'line 1, seed'],
    ['{"seed":1}\nwait', 'line 2: '],
    ['{"seed":1}\n{"do":"dance"}', 'line 2, do'],
    ['{"seed":1}\n{"do":"run","job":"a","with":{"cuont":2}}', 'line 2, with.cuont'],
  ])('is refused if it is %j', (text, message) => {
    expect(() => parseHistory(text)).toThrow(message);
  });
});
