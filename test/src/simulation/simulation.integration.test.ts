import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { Coverage, explainFailure } from './batch.js';
import { readFixedHistories } from './fixed-histories.js';
import { generate } from './generate.js';
import { formatHistory, parseHistory, type History } from './history.js';
import { bundle, Runner } from './mutation/runner.js';
import { shrink } from './shrink.js';
import { simulate } from './simulate.js';

const directory = fileURLToPath(new URL('.', import.meta.url));
const { seeds, regressions, learned } = readFixedHistories(directory);
// The bundle runs half again as fast as the modules do in the sandbox of Jest.
const file = join(directory, `../../.cache/mutation/test-${process.pid}.mjs`);
const runner = new Runner(file);
const brokenPromise = async (history: History) => (await runner.run({ history })).promise;

beforeAll(() => bundle(join(directory, 'mutation/fault-thread.ts'), file, []));
afterAll(async () => {
  await runner.stop();
  rmSync(file, { force: true });
});

test('fixed seeds keep all promises, and reach every feature and branch', async () => {
  const coverage = new Coverage();
  for (const seed of seeds) {
    const history = generate(seed);
    const { promise, reached } = await runner.run({ history });
    if (promise !== undefined) throw new Error((await explainFailure({ seed, promise })).report);
    coverage.add({ reached: [...reached, ...history.features.map((name) => `feature: ${name}`)] });
  }
  const missed = [...coverage.counts].filter(([, count]) => count === 0).map(([name]) => name);
  // After a change of the generator, `npm run mutate -- --choose 2000` finds new seeds.
  expect(missed).toEqual([]);
});

test('the learned histories keep all promises', async () => {
  for (const history of learned)
    expect([formatHistory(history), await brokenPromise(history)]).toEqual([expect.any(String), undefined]);
});

test.each(regressions)('keeps all promises in %s', async (_name, history) => {
  expect(await brokenPromise(history)).toBeUndefined();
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

  test('writes the same rows in each run, also with preemption', async () => {
    const history = parseHistory(`{"seed":1}
      {"do":"enable-preemption"}
      {"do":"configure","node":"n1","with":{"memory":300}}
      {"do":"run","job":"a","with":{}}
      {"do":"wait","seconds":5}
      {"do":"run","job":"b","with":{"priority":80}}
      {"do":"end-early"}`);
    const runs: object[][] = [[], []];
    for (const commits of runs) await simulate(history, { onCommit: (commit) => commits.push(commit) });
    expect(JSON.stringify(runs[0])).toContain('preemption');
    expect(runs[1]).toEqual(runs[0]);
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
