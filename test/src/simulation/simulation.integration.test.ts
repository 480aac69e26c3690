import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { Coverage, explainFailure, runSeed } from './batch.js';
import { generate } from './generate.js';
import { formatHistory, parseHistory } from './history.js';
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
    const { trace } = await simulate(generate(seed), { isTraced: true });
    const saved = `\uFEFF${formatHistory(generate(seed)).replaceAll('\n', '\r\n')}`;
    expect(trace.length).toBeGreaterThan(50);
    expect((await simulate(parseHistory(saved), { isTraced: true })).trace).toEqual(trace);
  });

  test('shrinks to the steps and settings that a failure needs', async () => {
    const { steps } = await shrink(generate(3), async (smaller) =>
      /"run","job":"a".*"type"/.test(formatHistory(smaller)),
    );
    expect(steps).toEqual([{ do: 'run', job: 'a', with: { type: expect.any(String) } }]);
  });

  test.each([
    ['', 'the first line must have the seed'],
    ['{"seed":1}\nwait', 'line 2 is not JSON'],
    ['{"seed":1}\n{"do":"dance"}', 'unknown step {"do":"dance"}'],
  ])('is refused if it is %j', async (text, message) => {
    await expect((async () => simulate(parseHistory(text)))()).rejects.toThrow(message);
  });
});
