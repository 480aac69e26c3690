import { describe, expect, test } from '@jest/globals';
import { explainFailure } from './batch.js';
import { generate } from './generate.js';
import { formatHistory, parseHistory, type History } from './history.js';
import { shrink } from './shrink.js';
import { simulate } from './simulate.js';
import { useSimulation } from './use-simulation.js';

const { runner, seeds } = useSimulation();

// A system test runs all fixed seeds.
test.each(seeds.slice(0, 10))('seed %i keeps all promises', async (seed) => {
  const { promise } = await runner.run({ history: generate(seed) });
  expect(promise && (await explainFailure({ seed, promise })).report).toBeUndefined();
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
