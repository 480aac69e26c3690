import { expect, test } from '@jest/globals';
import { fuzzDescribedApi } from './described-api.js';

const SEED = Number(process.env['FUZZ_SEED'] ?? 20_261_224);

test(`the description of the API covers the responses to random requests (FUZZ_SEED=${SEED})`, async () => {
  const { statuses, objections } = await fuzzDescribedApi({ requests: 2_000, seed: SEED });
  expect(objections).toEqual([]);
  for (const status of [200, 400, 404]) expect(statuses.get(status)).toBeGreaterThan(10);
});
