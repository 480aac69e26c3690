import { expect, test } from '@jest/globals';
import { Coverage, explainFailure } from './batch.js';
import { generate } from './generate.js';
import { useSimulation } from './use-simulation.js';

const { runner, seeds } = useSimulation();

test('fixed seeds keep all promises, and reach every feature and branch', async () => {
  const coverage = new Coverage();
  for (const seed of seeds) {
    const history = generate(seed);
    const { promise, reached } = await runner.run({ history });
    if (promise !== undefined) throw new Error((await explainFailure({ seed, promise })).report);
    coverage.add({ reached: [...reached, ...history.features.map((name) => `feature: ${name}`)] });
  }
  const missed = [...coverage.counts].filter(([, count]) => count === 0).map(([name]) => name);
  // After a change of the generator, `npm run mutate:scheduler -- --choose 2000` finds new seeds.
  expect(missed).toEqual([]);
});
