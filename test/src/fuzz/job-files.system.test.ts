import { expect, test } from '@jest/globals';
import { fuzzJobFiles } from './job-files.js';

test('a server accepts or rejects every modified job file without harm', () => {
  const { inputs, accepted } = fuzzJobFiles({ inputs: 3_000, seed: 1 });
  expect(inputs).toBe(3_000);
  // Some modified files must remain valid; otherwise only the parser would be tested.
  expect(accepted).toBeGreaterThan(200);
});
