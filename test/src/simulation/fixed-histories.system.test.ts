import { expect, test } from '@jest/globals';
import { formatHistory } from './history.js';
import { useSimulation } from './use-simulation.js';

const { runner, regressions, learned } = useSimulation();

test('the learned histories keep all promises', async () => {
  for (const history of learned)
    expect([formatHistory(history), (await runner.run({ history })).promise]).toEqual([expect.any(String), undefined]);
});

test.each(regressions)('keeps all promises in %s', async (_name, history) => {
  expect((await runner.run({ history })).promise).toBeUndefined();
});
