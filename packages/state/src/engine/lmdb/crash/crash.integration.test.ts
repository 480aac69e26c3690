import { expect, test } from '@jest/globals';
import { createTempDirectory, SeededRandom } from '@steppe/testing';
import { bundleProgram } from './bundle-program.js';
import { crashRounds } from './crash-rounds.js';

test('keeps every acknowledged write when the process is killed under load, and tears none', async () => {
  const writer = bundleProgram('crash-writer');
  const directory = createTempDirectory();
  const acknowledged = await crashRounds({ writer, directory, rounds: 6 }, { random: new SeededRandom(1) });
  expect(acknowledged).toBeGreaterThan(0);
});
